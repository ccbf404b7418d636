namespace FedActors.Daemon.Logging;

/// <summary>Bounds the error text of a run's code, and makes it safe to display.</summary>
internal static class FailureText
{
    private const int LinesMax = 50, LineLengthMax = 400;

    public static string[] MakePrintable(IEnumerable<string?> lines) =>
        [.. lines.TakeLast(LinesMax).Select(line => ShownText.Shorten(SafeText.Visible(line ?? ""), LineLengthMax, ""))];
}
