using System.Text.Json.Nodes;

namespace FedActors.Configuration.Validation;

/// <summary>The rules for clients that were written for Flower or NVFlare (docs/FLOWER-AND-NVFLARE.md).</summary>
internal static class AdaptedClients
{
    // These change or observe the steps of the local loop, which an adapter cannot reach.
    private static readonly string[] StrategiesOfTheLoop = ["fedsgd", "fedprox", "scaffold", "fednova", "qfedavg", "perfedavg", "ditto"];

    /// <summary>Such a client reads its own data, so its file need not say <c>data.source = none</c>.</summary>
    public static FederationOptions Defaults(ConfigSection root, FederationOptions usual) =>
        usual.Model with { Kind = root.Section("model").Choice("kind", usual.Model.Kind) } is { IsAdapted: true }
            ? usual with { Data = usual.Data with { Source = DataSource.None } }
            : usual;

    /// <exception cref="HoconException">A setting cannot take effect with such a client.</exception>
    public static void Refuse(ConfigSection root, FederationOptions options)
    {
        if (!options.Model.IsAdapted)
        {
            return;
        }

        string client = $"a client of model.kind = {SettingType.Kebab(options.Model.Kind)}";
        if (options.Data.Source is not (DataSource.None or DataSource.Declared))
        {
            throw root.Error("data.source",
                $"found {SettingType.Kebab(options.Data.Source)}, but {client} reads its own data. Set data.source = none.");
        }

        if (StrategiesOfTheLoop.Contains(options.Strategy.Name))
        {
            throw root.Error("strategy.name",
                $"found {options.Strategy.Name}, which needs the steps of the training loop, but {client} keeps its loop to itself. "
                + "Use fedavg, fedavgm, fedadam, fedadagrad or fedyogi. A client that adds FedProx's term itself needs fedavg.");
        }

        if (options.Model.Trained.Count > 0)
        {
            throw root.Error("training.parameters", $"{client} decides itself which tensors it trains and sends. Remove the setting.");
        }
    }

    /// <summary>The pyproject.toml of a Flower app, which <c>model.script</c> may name by its folder.</summary>
    public static string? ProjectOf(ModelOptions model) =>
        Directory.Exists(model.Script) ? Path.Combine(model.Script, "pyproject.toml") : model.Script;

    /// <summary>What the Python package's adapter needs of the site's file, as JSON.</summary>
    public static string Describe(FederationOptions options) => new JsonObject
    {
        ["kind"] = SettingType.Kebab(options.Model.Kind),
        ["class"] = options.Model.Class,
        ["checkpoint"] = options.Model.Checkpoint,
        ["own_settings"] = JsonNode.Parse(options.Trainer.Settings),
    }.ToJsonString();

    /// <summary>Whether a client did not start for want of a Python module, which can be installed while the node runs.</summary>
    public static bool LacksModule(ModelOptions model, Exception error) =>
        model.IsAdapted && error.Message.Contains("the client needs the module", StringComparison.Ordinal);
}
