namespace FedActors.Daemon.Logging;

/// <summary>
/// Writes to a log that can fail, such as a file on a full disk or a closed terminal. A failure costs only its text. When the
/// log can be written again, a notice in it counts the lost lines. Thread-safe.
/// </summary>
/// <param name="write">Writes and flushes text.</param>
internal sealed class LossyWriter(Action<string> write) : TextWriter(CultureInfo.InvariantCulture)
{
    private readonly Lock _gate = new();
    private Exception? _failure;
    private long _lostLines;

    /// <param name="output">The destination, which is not disposed.</param>
    public LossyWriter(TextWriter output)
        : this(text => Forward(text, output))
    {
    }

    public override Encoding Encoding => Encoding.UTF8;

    /// <summary>Receives the first error after each time in which the log could be written.</summary>
    public Action<Exception>? Failed { get; init; }

    /// <summary>Makes a line of the log from the notice's text and the number of lost lines.</summary>
    public Func<string, long, string> FormatNotice { get; init; } = (text, _) => $"warning: {text}";

    public override void Write(char value) => Write($"{value}");

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        using Lock.Scope turn = _gate.EnterScope();
        try
        {
            // One write, because a nearly full disk could otherwise take a notice for each line that it refuses.
            write(DescribeLoss() + value);
            (_failure, _lostLines) = (null, 0);
        }
        catch (Exception error) when (IsOutputFailure(error))
        {
            _lostLines += value.AsSpan().Count('\n');
            if (_failure is null)
            {
                _failure = error;
                Failed?.Invoke(error);
            }
        }
    }

    // .NET reports a file that exceeds its size limit as an argument that is out of range.
    private static bool IsOutputFailure(Exception error) =>
        error is IOException or UnauthorizedAccessException or ObjectDisposedException or ArgumentOutOfRangeException;

    // Some destinations accept only whole lines.
    private static void Forward(string text, TextWriter output)
    {
        if (text.EndsWith(Environment.NewLine, StringComparison.Ordinal))
        {
            output.WriteLine(text[..^Environment.NewLine.Length]);
        }
        else
        {
            output.Write(text);
        }

        output.Flush();
    }

    private string DescribeLoss()
    {
        if (_failure is null)
        {
            return "";
        }

        // The failed write can have left a part of a line.
        string text = $"this log could not be written, and has lost {Figures.Count(_lostLines, "line")}: {_failure.Message}";
        return NewLine + FormatNotice(text, _lostLines) + NewLine;
    }
}
