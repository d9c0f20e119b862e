using FastLog.Server.Commands;

// A broker starts without compiling the commands that only its clients need.
var root = args is ["server", ..] ? CommandTree.OfServer() : CommandTree.Create();
return await CommandLine.RunAsync(root, args).ConfigureAwait(false);
