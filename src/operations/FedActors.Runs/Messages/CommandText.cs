namespace FedActors.Runs.Messages;

/// <summary>Formats the commands that messages suggest and reports record.</summary>
internal static class CommandText
{
    /// <summary>
    /// The program name used in printed commands. The launcher script sets it to the path by which the script was invoked, so
    /// that users can paste the commands.
    /// </summary>
    private static string Program =>
        Environment.GetEnvironmentVariable("FEDACTORS_COMMAND") is { Length: > 0 } called ? Quote(called) : "fedactors";

    /// <summary>Formats a command line, with shell quoting if needed.</summary>
    public static string Of(params IEnumerable<string> arguments) =>
        string.Join(' ', [Program, .. arguments.Select(ShortenBundledPath).Select(Quote)]);

    /// <summary>Formats settings as options that can be appended to a command.</summary>
    public static string FormatSettings(IEnumerable<string> settings) =>
        string.Join(' ', settings.Select(setting => $"--set {Quote(setting)}"));

    /// <summary>Returns the options that give these overrides.</summary>
    public static IEnumerable<string> Changes(ScenarioOverrides changes)
    {
        (string Name, string? Value)[] given =
        [
            ("--seed", changes.Seed?.ToString(CultureInfo.InvariantCulture)),
            ("--rounds", changes.Rounds?.ToString(CultureInfo.InvariantCulture)),
            ("--threads", changes.Threads?.ToString(CultureInfo.InvariantCulture)),
            ("--data", changes.DataDirectory),
            .. changes.Settings.Select(setting => ("--set", (string?)HideCredentials(setting))),
        ];
        return given.Where(option => option.Value is not null).SelectMany(option => new[] { option.Name, option.Value! });
    }

    /// <summary>Hides connection strings, because commands are printed and written into reports.</summary>
    private static string HideCredentials(string setting)
    {
        if (setting.Split('=', 2) is not [var path, var value] || !path.TrimStart().StartsWith("data", StringComparison.Ordinal))
        {
            return setting;
        }

        bool hasConnection = path.TrimEnd().EndsWith("connection", StringComparison.Ordinal)
            || value.Contains("connection", StringComparison.Ordinal);
        return hasConnection ? $"{path}=..." : setting;
    }

    /// <summary>Commands accept a bundled file's path that starts with hocon/ from any working directory.</summary>
    private static string ShortenBundledPath(string argument)
    {
        bool isBundled = argument.StartsWith(Path.Combine(AppContext.BaseDirectory, "hocon"), StringComparison.Ordinal);
        return isBundled ? argument[AppContext.BaseDirectory.Length..] : argument;
    }

    public static string Quote(string argument) =>
        argument.Length > 0 && argument.All(c => char.IsAsciiLetterOrDigit(c) || "-_=+./,:@%".Contains(c))
            ? argument
            : $"'{argument.Replace("'", "'\\''")}'";
}
