using ConsulGen.Cli;
using ConsulGen.Cli.Commands;

// Nearly every command needs them, and parsing the command line takes about as long.
_ = Task.Run(InventoryCompiler.LoadTables);

return CommandRunner.Run(args, CliContext.ForConsole());
