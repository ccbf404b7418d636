namespace FedActors.Cli.Processes;

/// <summary>Keeps a command that supervises processes running if its own output cannot be written.</summary>
internal static class LossyConsole
{
    public static void GuardErrors() => Console.SetError(new LossyWriter(Console.Error));

    /// <summary>Only for a command whose results are files, because it can then succeed without its output.</summary>
    public static void GuardOutput() => Console.SetOut(new LossyWriter(Console.Out) { Failed = Warn });

    // Console.Error would deadlock here: on Unix, a thread that holds its lock then waits for that of Console.Out.
    private static void Warn(Exception error)
    {
        using Stream stream = Console.OpenStandardError();
        using var errors = new LossyWriter(text => stream.Write(Encoding.UTF8.GetBytes(text)));
        errors.WriteLine($"fedactors: warning: {ChildLog.DescribeFailure("standard output", error)}");
    }
}
