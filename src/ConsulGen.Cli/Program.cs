using ConsulGen.Cli;
using ConsulGen.Cli.Commands;

// Load the tables of keys and rules while the command line is parsed, which takes about as long.
_ = Task.Run(InventoryCompiler.LoadTables);

// Windows keeps the spelling that the user has typed after cd. Git and the names of inventories need the disk's.
if (OperatingSystem.IsWindows())
    Environment.CurrentDirectory = DiskSpelling.Correct(Environment.CurrentDirectory);

return CommandRunner.Run(args, CliContext.ForConsole());
