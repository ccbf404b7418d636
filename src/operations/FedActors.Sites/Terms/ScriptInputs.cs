using System.IO.Enumeration;

namespace FedActors.Sites.Terms;

/// <summary>What a run passes to each site's script: <c>model.settings</c> and <c>model.arguments</c>.</summary>
internal sealed record ScriptInputs(JsonElement Settings, IReadOnlyList<string> Arguments)
{
    /// <summary>
    /// Returns the script inputs, or null if the run passes none. Null leaves the digest of the run's description unaffected.
    /// </summary>
    public static ScriptInputs? Of(ModelOptions model) => model.HasScriptInputs ? new(JsonElement.Parse(model.Settings), model.Arguments) : null;

    /// <summary>Returns a node's model options with the run's inputs replacing those from the node's configuration.</summary>
    public static ModelOptions Over(ScriptInputs? run, ModelOptions own) => own with
    {
        Settings = run?.Settings is { ValueKind: JsonValueKind.Object } settings ? settings.GetRawText() : ModelOptions.NoSettings,
        Arguments = run?.Arguments ?? [],
    };

    /// <summary>Returns a refusal for the first input that the site's policy does not allow, or null if it allows all.</summary>
    /// <remarks>
    /// A string value can name a file, a host or code to load. A policy entry that gives only a setting's name therefore allows
    /// only numbers and Booleans as its value.
    /// </remarks>
    public PolicyRefusal? Judge(SitePolicy policy, string run)
    {
        foreach ((string name, JsonElement value) in Leaves("", Settings))
        {
            bool isText = value.ValueKind == JsonValueKind.String;
            string whole = $"{name}={(isText ? value.GetString() : value.GetRawText())}";
            if (!Lists(policy.ScriptSettings, whole) && (isText || !Lists(policy.ScriptSettings, name)))
            {
                return Refusal("settings", whole, isText ? whole : name);
            }
        }

        bool followsOption = false;
        foreach (string argument in Arguments)
        {
            bool isListed = Lists(policy.ScriptArguments, argument);
            if (!isListed && !(followsOption && IsNumber(argument))
                && !(argument.Split('=', 2) is [var option, var value] && IsNumber(value) && Lists(policy.ScriptArguments, option)))
            {
                return Refusal("arguments", argument, argument);
            }

            followsOption = isListed ? argument.StartsWith('-') : followsOption && IsNumber(argument);
        }

        return null;

        PolicyRefusal Refusal(string rule, string found, string entry) => new(
            rule, SafeText.Line($"run {run}: model.{rule} would pass {found} to the script. To allow that, add \"{entry}\" to "
                + $"node.policy.{rule}"));
    }

    /// <summary>Describes the inputs for the person who approves the run.</summary>
    public override string ToString() => string.Join(" and ", new[]
    {
        Leaves("", Settings).Any() ? $"the settings {Settings.GetRawText()}" : null,
        Arguments.Count > 0 ? $"the arguments {string.Join(' ', Arguments.Select(argument => $"\"{argument}\""))}" : null,
    }.OfType<string>());

    private static IEnumerable<(string Name, JsonElement Value)> Leaves(string name, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object when name.Length == 0 || value.GetPropertyCount() > 0 =>
            value.EnumerateObject().SelectMany(field => Leaves(name.Length == 0 ? field.Name : $"{name}.{field.Name}", field.Value)),
        JsonValueKind.Array when value.GetArrayLength() > 0 => value.EnumerateArray().SelectMany(item => Leaves(name, item)),
        _ => [(name, value)],
    };

    private static bool IsNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number);

    // The pattern "data=/srv/study/*" must not match a path outside that directory. Only the pattern "*" allows everything.
    private static bool Lists(IReadOnlyList<string> patterns, string input) => patterns.Any(pattern => pattern == "*" || pattern == input
        || (!input.Contains("..", StringComparison.Ordinal) && FileSystemName.MatchesSimpleExpression(pattern, input, ignoreCase: false)));
}
