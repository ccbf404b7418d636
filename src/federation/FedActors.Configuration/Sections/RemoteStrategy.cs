namespace FedActors.Configuration.Sections;

/// <summary>Stands in for a strategy that is installed on the cluster, but not in this process. It keeps the settings.</summary>
internal sealed class RemoteStrategy(string name) : Strategy
{
    public override string Name => name;

    /// <summary>Adds a stand-in that reads whatever the strategy's own section states.</summary>
    /// <param name="strategies">The <c>strategy</c> section.</param>
    public static StrategyCatalogue AddToCatalogue(StrategyCatalogue catalogue, ConfigSection strategies, string name)
    {
        try
        {
            return catalogue.With(name, settings => Create(name, strategies.Section(name), settings));
        }
        catch (ArgumentException)
        {
            throw strategies.Error("name", $"found \"{name}\"; a strategy's name has lower-case letters, digits and hyphens.");
        }
    }

    public override void Step(in ServerSlice slice) =>
        throw new InvalidOperationException("it is not installed in this process; set strategy.assembly");

    private static RemoteStrategy Create(string name, ConfigSection stated, IStrategySettings settings)
    {
        foreach (string setting in stated.Value.Fields.Keys)
        {
            if (stated.HasList(setting))
            {
                settings.Patterns(setting, "");
            }
            else if (stated.String(setting, "") is "true" or "false" or "yes" or "no" or "on" or "off")
            {
                settings.Flag(setting, false);
            }
            else
            {
                settings.Number(setting, 0, double.MinValue, double.MaxValue);
            }
        }

        return new RemoteStrategy(name);
    }
}
