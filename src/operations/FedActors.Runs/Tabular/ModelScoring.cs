namespace FedActors.Runs.Tabular;

/// <summary>
/// Applies a model of any kind. A network that FedActors cannot evaluate itself gets a trainer process; all other models need
/// only <see cref="Scoring"/>.
/// </summary>
internal static class ModelScoring
{
    /// <param name="training">
    /// The configuration that names the model's script or module, or null. A model file never names code, so that opening a file
    /// from someone else cannot run any.
    /// </param>
    /// <exception cref="UsageException">The request does not fit the model, or its data do not exist.</exception>
    /// <exception cref="MalformedInputException">The model or the data are unusable.</exception>
    public static Scoring Open(SavedModel model, PredictionRequest request, ConfigSection? training, MessageSink messages)
    {
        if (model.HasTrees || FindTrainer(model, training, messages) is not { } trainer)
        {
            return Scoring.Open(model, request);
        }

        Scoring.RequireFit(model, request, needsTrainer: true);
        return OpenInTrainer(model, trainer, request, messages);
    }

    /// <summary>Returns the model with the running statistics of the request's examples, and their number.</summary>
    /// <inheritdoc cref="Open"/>
    public static (TensorFile Adapted, int Rows) Adapt(
        SavedModel model, PredictionRequest request, ConfigSection? training, MessageSink messages)
    {
        WeightsFile weights = model.ReadWeights();
        ModelAdaptation.RequireStatistics(weights);
        InputFile.RequireFileOrDirectory("--data", request.Data);
        Schema schema = model.Card.Schema ?? throw new UsageException(
            $"{model.Path} was trained on examples that its own code loads, so FedActors cannot read more of them. In C#, call "
            + "AdaptTo. In PyTorch, call torch.optim.swa_utils.update_bn(loader, model).");
        FederationOptions? trainer = FindTrainer(model, training, messages);
        var examples = new ModelAdaptation(schema);
        messages.WarnAll(examples.AddAll(scores => NetworkInputs.Open(scores, request.Data, request.Table)));
        if (trainer is null)
        {
            return (examples.ApplyDense(weights, model.ReadDense()), examples.Rows);
        }

        using var network = NetworkScorer.Open(model.Path, schema, trainer, messages.ReportStatus);
        return (network.Adapt(weights, examples), examples.Rows);
    }

    /// <summary>Returns the options that specify the model's trainer, or null if FedActors runs the model itself.</summary>
    private static FederationOptions? FindTrainer(SavedModel model, ConfigSection? training, MessageSink messages)
    {
        if (training is not null && ReadRun(training) is { Model.IsOfProcess: true } run)
        {
            return TrainedCode.Match(model.Card, run, messages);
        }

        if (model.NeedsOwnCode())
        {
            throw new MalformedInputException(model.Path, "this model needs your script or module, but the model file does not "
                + "identify it. Specify the configuration used for training with --config FILE.conf.");
        }

        return NetworkScorer.OptionsOf(model.Card.Architecture);
    }

    private static FederationOptions ReadRun(ConfigSection root) =>
        root.HasValue("node") ? TabularSettings.Reader.ReadNode(root).Federation : TabularSettings.Reader.ReadForCluster(root);

    private static Scoring OpenInTrainer(SavedModel model, FederationOptions run, PredictionRequest request, MessageSink messages)
    {
        InputFile.RequireFileOrDirectory("--data", request.Data);
        (Schema schema, InputKind input) = FindSchema(model.Card, run);
        var network = NetworkScorer.Open(model.Path, schema, run, messages.ReportStatus);
        try
        {
            IPredictor predictor = input == InputKind.Line
                ? new TextPredictor(run.Data.Text, InputFile.Require("--data", request.Data), network.Scores.Score)
                : NetworkInputs.Open(network.Scores, request.Data, request.Table, [.. request.KeptColumns]);
            return new Scoring(predictor, model.Card with { Schema = schema }, input, request, network);
        }
        catch
        {
            network.Dispose();
            throw;
        }
    }

    private static (Schema Schema, InputKind Input) FindSchema(ModelCard card, FederationOptions run)
    {
        bool isText = run.Model.Kind == ModelKind.Lstm || run.Data.Source == DataSource.Text;
        if (card.Schema is null && isText)
        {
            return (NetworkInputs.DescribeText(run.Data.Text), InputKind.Line);
        }

        Schema schema = card.Schema ?? NetworkScorer.ImageSchemaOf(run) ?? throw new UsageException(
            "the model file does not describe the model's inputs and classes. Give them with "
            + """--schema FILE.json, such as {"label":"class","picture":[1,28,28],"classes":["no","yes"]} for images; """
            + "docs/reference/output-files.md#model-files has an example for tables. If the run's configuration names the "
            + "images, --config FILE.conf is enough.");
        return (schema, schema.Picture is null ? InputKind.Row : InputKind.Image);
    }
}
