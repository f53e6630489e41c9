using ConsulGen.Cli;
using ConsulGen.Cli.Commands;

// Load the tables of keys and rules while the command line is parsed, which takes about as long.
_ = Task.Run(InventoryCompiler.LoadTables);

return CommandRunner.Run(args, CliContext.ForConsole());
