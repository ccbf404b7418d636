namespace FedActors.Cli.Predictions;

/// <summary>Predictions of a model that only a trainer process can run.</summary>
internal static class NetworkPredictions
{
    /// <summary>Returns the options that specify the model's trainer, or null if FedActors runs the model itself.</summary>
    /// <remarks>A model file never names code, so that opening a file from someone else cannot run any.</remarks>
    public static FederationOptions? TrainerOf(string path, ModelCard card, string? config, ParseResult parsed)
    {
        if (config is not null && Read(config, TrainerSettings(parsed)) is { Model.IsOfProcess: true } run)
        {
            if (card.Code is { } digest && run.Model is { IsAdapted: false, CodeFile: { } file }
                && !CodePacker.HasDigest(run.Model, digest))
            {
                string export =
                    CommandText.Of("model", "export", "--run", card.RunId ?? "NAME", "--format", "code", "--to", "DIR");
                ErrorLine.Warn([$"{file} with its modules, model.files and model.class is not the code that trained this model "
                    + $"({ShownText.Shorten(digest, 12, "")}), so the predictions may be wrong. To get that code: {export}"]);
            }

            return WithSettingsOf(card, run);
        }

        bool isOwn = card.Architecture is null && ModelSource.OpenFitted(parsed) is null
            && (card.Schema?.Picture is not null || !IsDense(path, card, parsed));
        return !isOwn ? NetworkScorer.OptionsOf(card.Architecture) : throw new MalformedInputException(path, "this model needs "
            + "your script or module, but the model file does not identify it. Specify the configuration used for training "
            + "with --config FILE.conf.");
    }

    public static int Write(string path, ModelCard card, FederationOptions run, TableOptions said, string[] kept, Answers answers)
    {
        answers.RequirePlace();
        answers.RequireData();
        bool isText = card.Schema is null && (run.Model.Kind == ModelKind.Lstm || run.Data.Source == DataSource.Text);
        Schema schema = card.Schema ?? (isText ? TextPredictor.SchemaOf(run.Data.Text) : NetworkScorer.ImageSchemaOf(run))
            ?? throw new UsageException("the model file does not describe the model's inputs and classes. Give them with "
                + """--schema FILE.json, such as {"label":"class","picture":[1,28,28],"classes":["no","yes"]} for images; """
                + "docs/reference/output-files.md#model-files has an example for tables. "
                + "If the run's configuration names the images, "
                + "--config FILE.conf is enough.");
        using var network = NetworkScorer.Open(path, schema, run, line => Console.Error.WriteLine(Screen.Printable(line)));
        IPredictor predictor = !isText ? network.Scores.Open(answers.Data, said, kept)
            : new TextPredictor(run.Data.Text, ModelSource.Require("--data", answers.Data), network.Scores.Score);
        (string[] shown, string each) = isText ? (["text"], "line") : schema.Picture is null
            ? (kept, "row") : (["file"], "image");
        return answers.Write(predictor, card with { Schema = schema }, shown, each);
    }

    /// <summary>The weights fit only the settings of their training. A value can name a file, so they are shown.</summary>
    private static FederationOptions WithSettingsOf(ModelCard card, FederationOptions run)
    {
        if (card.Settings is not { } trained || card.Settings == run.Model.Settings)
        {
            return run;
        }

        ErrorLine.Warn([$"the code gets the model.settings that the model file records: {trained}. To override one, set it in "
            + "trainer.settings."]);
        return run with { Model = run.Model with { Settings = trained } };
    }

    /// <summary>A run that records a schema also records a dense model's architecture. Other programs record neither.</summary>
    private static bool IsDense(string path, ModelCard card, ParseResult parsed) =>
        card.RunId is null || ((card.Schema is null || ModelSource.HasOtherSchema(parsed)) && HasOnlyDenseLayers(path));

    /// <summary>A user's network can also have a field named layers, with convolutions or with gaps for activations.</summary>
    private static bool HasOnlyDenseLayers(string path)
    {
        Dictionary<string, int> ranks = new WeightsFile(path).Stored.Tensors
            .Where(tensor => tensor.Dimensions is [_, _, ..])
            .Where(tensor => !tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal))
            .ToDictionary(tensor => tensor.Name, tensor => tensor.Dimensions.Length);
        return ranks.Count > 0 && Enumerable.Range(0, ranks.Count).All(at => ranks.GetValueOrDefault($"layers.{at}.weight") == 2);
    }

    /// <summary>The values of <c>--set</c> that change how the network is started on this machine.</summary>
    public static string[] TrainerSettings(ParseResult parsed) =>
        [.. parsed.Settings.Where(setting => setting.StartsWith("trainer.", StringComparison.Ordinal))];

    private static FederationOptions Read(string config, string[] changes)
    {
        ConfigSection root = ConfigurationLoader.Load(ConfigurationFile.Require(config), changes);
        return root.HasValue("node") ? NodeReader.Read(root).Federation : FederationReader.ReadForCluster(root);
    }
}
