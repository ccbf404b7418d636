using Spectre.Console;
using Spectre.Console.Rendering;

namespace FedActors.Cli.Screens;

/// <summary>Chooses the output streams and the progress display for a terminal, a pipe or <c>--json</c>.</summary>
internal sealed class Screen
{
    // The table width to use when the output is piped, instead of the default of 80 columns.
    private const int PipeColumns = 160;
    private static readonly TimeSpan Redraw = TimeSpan.FromMilliseconds(120);

    private Screen(IAnsiConsole console, ProgressKind progress, IAnsiConsole progressConsole)
    {
        Out = console;
        Progress = progress;
        ProgressConsole = progressConsole;
    }

    public IAnsiConsole Out { get; }

    public ProgressKind Progress { get; }

    public IAnsiConsole ProgressConsole { get; }

    /// <summary>
    /// Detects whether the output is a terminal. With <c>--json</c>, standard output is reserved for the JSON, and progress is
    /// shown only if standard error is a terminal.
    /// </summary>
    public static Screen For(bool wantsJson)
    {
        bool isDumb = Environment.GetEnvironmentVariable("TERM") is "dumb";
        bool isOutTerminal = !Console.IsOutputRedirected && !isDumb, isErrorTerminal = !Console.IsErrorRedirected && !isDumb;
        IAnsiConsole error = Make(Console.Error, isErrorTerminal);
        if (wantsJson)
        {
            return new Screen(error, isErrorTerminal ? ProgressKind.Live : ProgressKind.None, error);
        }

        IAnsiConsole console = Make(Console.Out, isOutTerminal);
        return new Screen(console, isOutTerminal ? ProgressKind.Live : ProgressKind.Lines, console);
    }

    /// <summary>Prints a final message on standard error, below any live display.</summary>
    public void SayAfterAll(string text)
    {
        if (Progress == ProgressKind.Live)
        {
            // An interrupted live display leaves the cursor hidden.
            Console.Error.Write("\u001b[?25h");
        }

        Console.Error.WriteLine($"fedactors: {Printable(text)}");
    }

    /// <summary>
    /// Replaces control characters, because names and values from untrusted files could otherwise control the terminal.
    /// </summary>
    public static string Printable(string text) => string.Concat(text.Select(c => char.IsControl(c) && c is not ('\n' or '\t') ? '?' : c));

    /// <summary>Runs the work on a separate thread and redraws the display until it finishes.</summary>
    public static TResult DrawWhile<TResult>(Func<TResult> work, IAnsiConsole console, Func<IRenderable> draw)
    {
        Task<TResult> running = Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        console.Live(draw()).AutoClear(true).Start(live =>
        {
            while (!((IAsyncResult)running).AsyncWaitHandle.WaitOne(Redraw))
            {
                live.UpdateTarget(draw());
            }
        });
        return running.GetAwaiter().GetResult();
    }

    private static IAnsiConsole Make(TextWriter writer, bool isTerminal)
    {
        bool hasColours = isTerminal && string.IsNullOrEmpty(Environment.GetEnvironmentVariable("NO_COLOR"));
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = isTerminal ? AnsiSupport.Yes : AnsiSupport.No,
            ColorSystem = hasColours ? ColorSystemSupport.Detect : ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
        });
        if (!isTerminal)
        {
            console.Profile.Width = PipeColumns;
        }

        console.Profile.Capabilities.Unicode = true;
        return console;
    }
}

internal enum ProgressKind
{
    /// <summary>No progress is shown, because the output is intended for another program.</summary>
    None,

    /// <summary>Progress is printed as occasional lines, for logs and pipes.</summary>
    Lines,

    /// <summary>A display that is redrawn in place.</summary>
    Live,
}
