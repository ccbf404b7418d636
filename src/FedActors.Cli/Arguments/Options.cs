using System.CommandLine.Parsing;
using Token = System.CommandLine.Parsing.Token;

namespace FedActors.Cli.Arguments;

/// <summary>Options shared by several commands, and factories for options that validate their value.</summary>
internal static class Options
{
    public static readonly Option<bool> Json = Flag("--json", "Print exactly one JSON object on stdout.");

    public static readonly Option<bool> Verbose =
        Flag("--verbose", "Print everything in a terminal too. Output to a file or pipe is always complete.");

    public static readonly Option<string[]> Set =
        SettingChanges("Override a setting in the file, for example --set run.cohort=20. The last value for a setting wins.");

    public static readonly Option<string?> Run = Text("--run", "NAME", "The name of the run. Default: the current run in the "
        + "queue.");

    public static readonly Option<string?> Report = Text("--report", "DIR", "Write a report to this directory: an HTML page "
        + "with charts, and per-round tables.");

    public static readonly Option<string?> TensorBoard = Text("--tensorboard", "DIR", "Write TensorBoard event files to this "
        + "directory, one folder for each run. Same as the setting export.tensorboard.");

    public static readonly Option<bool> Contributions = Flag("--contributions",
        "Measure each site's contribution by comparing every round's model with and without the site's update. This needs one "
        + "evaluation for each update, and enough memory to hold all updates of a round. It turns the default masks off.");

    extension(ParseResult parsed)
    {
        public bool WantsJson => parsed.GetValue(Json);

        /// <summary>Whether a person reads the output, and the command has <see cref="Verbose"/> but was not given it.</summary>
        public bool IsBrief =>
            !Console.IsOutputRedirected && parsed.CommandResult.Command.Options.Contains(Verbose) && !parsed.GetValue(Verbose);

        public string[] Settings => parsed.GetValue(Set) ?? [];
    }

    public static Option<ulong?> Seed(string description) => Checked<ulong?>("--seed", "N", description, $"a whole number from 0 to {long.MaxValue}",
        text => ulong.TryParse(text, out ulong seed) && seed <= long.MaxValue ? seed : null);

    public static Option<int?> Count(string name, string description) => Checked<int?>(name, "N", description, "a whole number, 1 or more",
        text => int.TryParse(text, CultureInfo.InvariantCulture, out int count) && count >= 1 ? count : null);

    public static Option<int?> Port(string name, string description) =>
        Checked<int?>(name, "N", description, $"a port from 1 to {ushort.MaxValue}",
            text => ushort.TryParse(text, out ushort port) && port > 0 ? port : null);

    public static Option<double?> Positive(string name, string description) => Checked<double?>(name, "X", description, "a positive number, for example 0.5 or 1e-5",
        text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && number > 0 && double.IsFinite(number) ? number : null);

    public static Option<double?> Rate(string name, string description) => Checked<double?>(name, "X", description,
        "a fraction that is at least 0 and less than 1, for example 0.2",
        text => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && number is >= 0 and < 1 ? number : null);

    public static Option<string?> Text(string name, string place, string description) => new(name) { Description = description, HelpName = place };

    public static Option<string> Required(string name, string place, string description) => new(name) { Description = description, HelpName = place, Required = true };

    /// <summary>Creates an option that can be repeated.</summary>
    public static Option<string[]> Several(string name, string place, string description) => new(name)
    {
        Description = $"{description} Can be repeated.", HelpName = place, AllowMultipleArgumentsPerToken = false, Arity = ArgumentArity.OneOrMore, DefaultValueFactory = _ => [],
    };

    public static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    public static Argument<string> ConfigurationFile(string name) => new(name) { Description =
        "A HOCON file. See hocon/ for all settings and hocon/scenarios/ for examples." };

    /// <summary>
    /// Parses the value of --store. An invalid address is reported as a command-line error, not as an error in the input data.
    /// </summary>
    public static StoreAddress Store(string text)
    {
        try
        {
            return StoreAddress.Parse(text, "--store");
        }
        catch (MalformedInputException error)
        {
            throw new UsageException(error.Message);
        }
    }

    public static Option<string[]> SettingChanges(string description)
    {
        Option<string[]> option = Several("--set", "path=value", description);

        // Commands also write these settings into files.
        option.CustomParser = result => [.. result.Tokens.Select(token => HoconDocument.QuoteWindowsPath(token.Value))];
        option.Validators.Add(result =>
        {
            foreach (Token token in result.Tokens.Where(token => token.Value.IndexOf('=') < 1))
            {
                result.AddError(
                    $"--set is '{Passwords.Hide(token.Value)}'; expected path=value, for example run.cohort=20.");
            }
        });
        return option;
    }

    private static Option<T> Checked<T>(string name, string place, string description, string allowed, Func<string, T> read) => new(name)
    {
        Description = description,
        HelpName = place,
        CustomParser = result =>
        {
            string text = result.Tokens is [{ } token] ? token.Value : "";
            T value = read(text);
            if (value is null)
            {
                result.AddError($"{name} is '{text}'; allowed: {allowed}.");
            }

            return value;
        },
    };
}
