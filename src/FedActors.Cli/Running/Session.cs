namespace FedActors.Cli.Running;

/// <summary>The base class of commands that train. They print text or one JSON object, and optionally write a report.</summary>
internal abstract class Session
{
    // The time allowed for the work to stop after a signal. The process must exit within two seconds, and the rest of that time
    // is reserved for printing and shutdown.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1.4);

    /// <exception cref="UsageException">The report directory is not writable. This is checked before the work starts.</exception>
    protected Session(ParseResult parsed)
    {
        (WantsJson, IsBrief, ReportDirectory) = (parsed.WantsJson, parsed.IsBrief, parsed.GetValue(Options.Report));
        if (ReportDirectory is not null)
        {
            OutputPlace.RequireReport("--report", ReportDirectory);
        }
    }

    /// <summary>
    /// Runs work that Ctrl-C or SIGTERM can stop. The process then prints its state and exits within two seconds, even if the
    /// work does not respond.
    /// </summary>
    /// <returns>The exit code.</returns>
    public static int Interruptible(Func<StopRequest, int> work)
    {
        using var stop = new StopRequest(Patience, ExitCode.Interrupted);
        try
        {
            return work(stop);
        }
        catch (OperationCanceledException) when (stop.IsRequested)
        {
            stop.SayGoodbye?.Invoke();
            return ExitCode.Interrupted;
        }
    }

    protected bool WantsJson { get; }

    protected bool IsBrief { get; }

    protected string? ReportDirectory { get; }

    protected void Say(string text)
    {
        if (!WantsJson)
        {
            Console.Out.WriteLine(Screen.Printable(text));
        }
    }
}
