namespace FedActors.Cli.Running;

internal static class CommandText
{
    /// <summary>How the launcher was called, so that a printed command can be pasted back; set by the launcher.</summary>
    private static string Program => Environment.GetEnvironmentVariable("FEDACTORS_COMMAND") is { Length: > 0 } called ? Quote(called) : "fedactors";

    /// <summary>The command with its arguments, quoted where a shell needs it.</summary>
    public static string Of(params IEnumerable<string> arguments) => string.Join(' ', [Program, .. arguments.Select(Short).Select(Quote)]);

    public static IEnumerable<string> Changes(ScenarioOverrides changes)
    {
        (string Name, string? Value)[] given =
        [
            ("--seed", changes.Seed?.ToString(CultureInfo.InvariantCulture)), ("--rounds", changes.Rounds?.ToString(CultureInfo.InvariantCulture)),
            ("--threads", changes.Threads?.ToString(CultureInfo.InvariantCulture)), ("--data", changes.DataDirectory), .. changes.Settings.Select(setting => ("--set", (string?)WithoutCredentials(setting))),
        ];
        return given.Where(option => option.Value is not null).SelectMany(option => new[] { option.Name, option.Value! });
    }

    /// <summary>Commands are printed and written into reports.</summary>
    private static string WithoutCredentials(string setting) =>
        setting.Split('=', 2) is [var path, var value] && path.TrimStart().StartsWith("data", StringComparison.Ordinal)
        && (path.TrimEnd().EndsWith("connection", StringComparison.Ordinal) || value.Contains("connection", StringComparison.Ordinal)) ? $"{path}=..." : setting;

    /// <summary>A file that comes with the program, as commands find it from everywhere.</summary>
    private static string Short(string argument) =>
        argument.StartsWith(Path.Combine(AppContext.BaseDirectory, "hocon"), StringComparison.Ordinal) ? argument[AppContext.BaseDirectory.Length..] : argument;

    private static string Quote(string argument) =>
        argument.Length > 0 && argument.All(c => char.IsAsciiLetterOrDigit(c) || "-_=+./,:@%".Contains(c))
            ? argument
            : $"'{argument.Replace("'", "'\\''")}'";
}
