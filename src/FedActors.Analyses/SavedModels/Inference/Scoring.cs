using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Analyses.SavedModels.Inference;

/// <summary>A model applied to one input. <see cref="Predictor"/> yields the predictions, and then their metrics.</summary>
internal sealed class Scoring : IDisposable
{
    private readonly IDisposable? _scorer;

    /// <param name="card">The model's card, which has a schema.</param>
    /// <param name="scorer">What the predictor computes with. It is disposed with this object.</param>
    public Scoring(IPredictor predictor, ModelCard card, InputKind input, PredictionRequest request, IDisposable? scorer = null)
    {
        (predictor as TablePredictor)?.RequireAnswers();
        _scorer = scorer;
        Card = card;
        Input = input;
        Predictor = request.CutOff is null ? predictor : CutOffPredictor.Create(predictor, Classes, request.CutOff);
        KeptColumns = input switch
        {
            InputKind.Image => ["file"],
            InputKind.Line => ["text"],
            _ => request.KeptColumns,
        };
    }

    public IPredictor Predictor { get; }

    public ModelCard Card { get; }

    public InputKind Input { get; }

    /// <summary>The names of the cells in <see cref="Prediction.Kept"/>.</summary>
    public IReadOnlyList<string> KeptColumns { get; }

    /// <summary>The names of the classes; empty for regression.</summary>
    public IReadOnlyList<string> Classes => Card.Schema!.Label.Classes;

    /// <inheritdoc cref="ForecastPredictor.Trace"/>
    public ForecastTrace? Trace => (Predictor as ForecastPredictor)?.Trace;

    /// <summary>Set if the model's trees come from a run that was cut short.</summary>
    public PartialTrees? PartialTrees { get; private init; }

    /// <summary>Applies boosted trees, a fitted model or a dense network. These need no other process.</summary>
    /// <exception cref="UsageException">The request does not fit the model, or its data do not exist.</exception>
    /// <exception cref="MalformedInputException">The model or the data are unusable.</exception>
    public static Scoring Open(SavedModel model, PredictionRequest request)
    {
        RequireFit(model, request);
        return model.LoadStudyModel(out PartialTrees? partial, request.SurvivalTimes) is { } loaded
            ? OpenRows(loaded, request, partial)
            : OpenDense(model.ReadDense(), request);
    }

    /// <param name="forecast">What a forecast adds. Other models ignore it.</param>
    /// <exception cref="MalformedInputException">The table lacks a column.</exception>
    public static TablePredictor CreatePredictor(
        TableModel model, Table table, IReadOnlyList<string> kept, ForecastRequest forecast, bool explains = false) =>
        model.Features is PlanFeatures { Forecast: { } series }
            ? new ForecastPredictor(model, series, ForecastTable.Open(table, series), kept, explains) { Request = forecast }
            : new TablePredictor(model, JoinedTime.AddForModel(table, model.Schema), kept, explains);

    /// <exception cref="UsageException">The request asks for something that this kind of model cannot compute.</exception>
    public static void RequireFit(SavedModel model, PredictionRequest request, bool needsTrainer = false)
    {
        foreach (double time in request.SurvivalTimes)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(time);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(time, model.ReadLastSurvivalTime());
        }

        bool readsTable = model.HasTrees || model.Card.Schema is { Picture: null };
        if (request.Explains && (needsTrainer || !readsTable))
        {
            throw new UsageException($"--explain needs a built-in model of a table, but {model.Path} contains another kind of "
                + "model. Load a network into PyTorch or TorchSharp, and explain it there.");
        }

        if (request.Coverages is not [] && ForecastRequest.FindIntervalObstacle(model.LoadStudyModel(out _)) is { } lack)
        {
            throw new UsageException($"--interval needs a model with prediction intervals, but {model.Path} has none: {lack}");
        }

        if (request.Draws && ForecastRequest.FindChartObstacle(model.LoadStudyModel(out _)) is { } obstacle)
        {
            throw new UsageException($"--chart cannot draw the predictions of {model.Path}: {obstacle}");
        }
    }

    public void Dispose() => _scorer?.Dispose();

    private static Scoring OpenDense(TrainedModel model, PredictionRequest request)
    {
        if (model.Card.Schema is not { } schema)
        {
            RequireTable(request);
            throw new UsageException(
                "the model file has no column schema: it was written by an earlier version or another program, or the model was "
                + "not trained on a table. Give the schema with --schema FILE.json; "
                + "docs/reference/output-files.md#model-files has an example.");
        }

        if (schema.Picture is null)
        {
            return OpenRows(NetworkModel.Load(model), request, partial: null);
        }

        InputFile.RequireFileOrDirectory("--data", request.Data);
        var scorer = new Scorer(model);
        try
        {
            var images = new ImagePredictor(
                schema.Picture!, schema.Label.Classes, request.Data, (pixels, scores) => scorer.Score(pixels, scores))
            {
                Depth = schema.ImageDepth,
            };
            return new Scoring(images, model.Card, InputKind.Image, request, scorer);
        }
        catch
        {
            scorer.Dispose();
            throw;
        }
    }

    private static Scoring OpenRows(TableModel model, PredictionRequest request, PartialTrees? partial)
    {
        RequireTable(request);
        Table table = TablePredictor.OpenTable(request.Data, model.Schema, request.Table);
        var forecast = new ForecastRequest { ContinuesSeries = true, Coverages = request.Coverages, IsTraced = request.Draws };
        TablePredictor predictor = CreatePredictor(model, table, request.KeptColumns, forecast, request.Explains);
        return new Scoring(predictor, model.Card, InputKind.Row, request with { KeptColumns = predictor.Kept })
        {
            PartialTrees = partial,
        };
    }

    private static void RequireTable(PredictionRequest request)
    {
        if (!ParquetFolder.Is(request.Data))
        {
            InputFile.Require("--data", request.Data);
        }
    }
}

/// <summary>What one prediction is made for.</summary>
internal enum InputKind
{
    Row,
    Image,

    /// <summary>A line of text to continue.</summary>
    Line,
}
