using System.Collections.Immutable;
using System.Reflection;
using FedActors.Configuration.Sections;

namespace FedActors.Jobs;

/// <summary>The strategies, selections and rules that a job or a hosted member has registered.</summary>
internal sealed record InstalledCode(
    ImmutableList<Type> Strategies, ImmutableList<ISiteSelection> Selections, ImmutableList<IAggregationRule> Rules)
{
    public static InstalledCode None { get; } = new([], [], []);

    public static string NameStrategy(Type type) => type.GetCustomAttribute<StrategyNameAttribute>()?.Name ?? NameType(type);

    /// <summary>Returns the value of <c>selection.name</c> or <c>aggregation.rule</c>.</summary>
    public static string NameOwn(object method) => OwnSelection.Prefix + NameType(method.GetType());

    public InstalledCode AddStrategy(Type type) => this with { Strategies = Strategies.Remove(type).Add(type) };

    public InstalledCode Add(ISiteSelection selection) =>
        this with { Selections = Selections.RemoveAll(other => NameOwn(other) == NameOwn(selection)).Add(selection) };

    public InstalledCode Add(IAggregationRule rule) =>
        this with { Rules = Rules.RemoveAll(other => NameOwn(other) == NameOwn(rule)).Add(rule) };

    /// <param name="failed">Receives each exception of the user's code.</param>
    /// <param name="nameOf">Names the sites of a local run. A seed node supplies its own names.</param>
    /// <exception cref="MalformedInputException">A strategy's class is unusable.</exception>
    public StrategyCatalogue ToCatalogue(Action<Exception>? failed = null, Func<ClientId, string>? nameOf = null)
    {
        StrategyCatalogue catalogue = Strategies.Aggregate(
            StrategyCatalogue.BuiltIn,
            (others, type) => StrategyAssembly.Add(others, type, NameStrategy(type), type.Name, failed));
        string NameSender(FoldOrder origin) => origin.IsRegion
            ? $"region {origin.Client.Value}"
            : nameOf?.Invoke(origin.Client) ?? $"site {origin.Client.Value}";
        return catalogue with
        {
            Selections = [.. Selections.Select(selection => new UserSelection(selection, failed).Describe(nameOf))],
            Rules = [.. Rules.Select(rule => new UserRule(rule, failed, NameSender))],
        };
    }

    private static string NameType(Type type) =>
        JsonNamingPolicy.KebabCaseLower.ConvertName(string.Concat(type.Name.Where(char.IsAsciiLetterOrDigit)));
}
