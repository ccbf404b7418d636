using System.Runtime.Loader;
using TorchSharp;

if (args is [SandboxLauncher.Flag, var address, var directory, .. var command])
{
    try
    {
        SandboxLauncher.Run(address, directory, command);
    }
    catch (IOException error)
    {
        Console.Error.WriteLine(error.Message);
    }

    return 1;
}

// FedActors starts this program as a child process and communicates with it over its standard streams;
// see docs/reference/trainer-protocol.md.
AssemblyLoadContext.Default.Resolving += (context, wanted) => wanted.Name != "TorchSharp" ? null
    : context.LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, "torchsharp", "TorchSharp.dll"));
try
{
    TorchLibrary.Load();
    return Serve(args);
}
catch (DllNotFoundException error)
{
    Console.Error.WriteLine(error.Message);
    return 1;
}

// TorchSharp can be resolved only after the handler above is in place.
[MethodImpl(MethodImplOptions.NoInlining)]
static int Serve(string[] arguments)
{
    if (NetworkSource.Parse(arguments) is not { } source)
    {
        Console.Error.WriteLine($"FedActors starts this program when model.kind requires it. Usage: {NetworkSource.Usage}");
        return 2;
    }

    torch.set_num_threads(int.Parse(Environment.GetEnvironmentVariable("OMP_NUM_THREADS") ?? "1", CultureInfo.InvariantCulture));
    TrainerLoop.Run(new NetworkTrainer(source, Environment.GetEnvironmentVariable("FEDACTORS_DEVICE") ?? "cpu"));
    return 0;
}
