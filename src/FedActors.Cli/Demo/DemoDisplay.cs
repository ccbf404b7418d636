using System.Diagnostics;

namespace FedActors.Cli.Demo;

/// <summary>Prints the demo's story as lines without colours. On a terminal, one more line shows the progress.</summary>
internal sealed class DemoDisplay(Screen screen) : IDisposable
{
    private const string EraseLine = "\r\u001b[K";

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    public double Seconds => _clock.Elapsed.TotalSeconds;

    private TextWriter Writer =>
        screen.Progress == ProgressKind.None ? TextWriter.Null : screen.ProgressConsole.Profile.Out.Writer;

    public void Say(string line)
    {
        ShowProgress("");
        Writer.WriteLine(Screen.Printable(line));
    }

    public void ShowProgress(string line)
    {
        if (screen.Progress == ProgressKind.Live)
        {
            // A line that wraps could not be erased.
            Writer.Write(EraseLine + string.Concat(line.Take(screen.ProgressConsole.Profile.Width - 1)));
        }
    }

    public void Dispose() => ShowProgress("");
}
