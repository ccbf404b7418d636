using TorchSharp;

// FedActors starts this program as a child process and communicates with it over its standard streams; see docs/PROTOCOL.md.
if (NetworkSource.Parse(args) is not { } source)
{
    Console.Error.WriteLine($"FedActors starts this program when model.kind requires it. Usage: {NetworkSource.Usage}");
    return 2;
}

if (TorchLibrary.Load() is { } flaw)
{
    Console.Error.WriteLine(flaw);
    return 1;
}

// Use one thread, because multi-threaded sums would differ between machines.
torch.set_num_threads(1);
TrainerLoop.Run(new NetworkTrainer(source));
return 0;
