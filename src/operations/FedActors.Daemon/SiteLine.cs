namespace FedActors.Daemon;

/// <summary>A line of output from a process that hosts several nodes: one node's text, or its exit code.</summary>
/// <param name="Site">The position of the node's kit among the process's arguments.</param>
internal readonly record struct SiteLine(int Site, string Text, bool IsExit = false)
{
    /// <summary>The first argument of such a process. The kits follow it.</summary>
    public const string Argument = "--local-sites";

    private const char Separator = '\t';
    private const string Output = "out", Exit = "exit";

    /// <returns>Null for a line of the process as a whole, such as a message of the .NET runtime.</returns>
    public static SiteLine? Parse(string line)
    {
        if (line.Split(Separator, 3) is not [var number, (Output or Exit) and var kind, var text]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int site))
        {
            return null;
        }

        return new SiteLine(site, text, kind == Exit);
    }

    public override string ToString() => string.Join(Separator, $"{Site}", IsExit ? Exit : Output, Text);
}
