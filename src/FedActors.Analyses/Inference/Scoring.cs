using FedActors.Analyses.AutoModels;
using FedActors.Analyses.Models;
using FedActors.Analyses.TreeFiles;
using FedActors.Analyses.TreeInference;

namespace FedActors.Analyses.Inference;

/// <summary>A model applied to one input. <see cref="Predictor"/> yields the predictions, and then their metrics.</summary>
internal sealed class Scoring : IDisposable
{
    private readonly IDisposable? _scorer;

    /// <param name="card">The model's card, which has a schema.</param>
    /// <param name="scorer">What the predictor computes with. It is disposed with this object.</param>
    public Scoring(IPredictor predictor, ModelCard card, InputKind input, PredictionRequest request, IDisposable? scorer = null)
    {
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

    /// <summary>Set if the model's trees come from a run that was cut short.</summary>
    public PartialTrees? PartialTrees { get; private init; }

    /// <summary>Applies boosted trees, a fitted model or a dense network. These need no other process.</summary>
    /// <exception cref="UsageException">The request does not fit the model, or its data do not exist.</exception>
    /// <exception cref="MalformedInputException">The model or the data are unusable.</exception>
    public static Scoring Open(SavedModel model, PredictionRequest request)
    {
        TreeModelFile? trees = model.ReadTrees();
        RequireFit(model, request, hasTrees: trees is not null);
        if (trees is not null)
        {
            var predictor = new TreePredictor(trees, OpenTable(request, trees.Schema), request.KeptColumns, request.Explains);
            return new Scoring(predictor, trees.Card, InputKind.Row, request) { PartialTrees = trees.Partial };
        }

        if (model.ReadAuto() is { } auto)
        {
            var predictor = new AutoPredictor(auto, OpenTable(request, auto.Schema), request.KeptColumns);
            return new Scoring(predictor, auto.Card, InputKind.Row, request with { KeptColumns = predictor.Kept })
            {
                PartialTrees = auto.IsPartial ? PartialTrees.OfContest : null,
            };
        }

        if (model.ReadFitted() is { } fitted)
        {
            var predictor = new FittedPredictor(fitted, OpenTable(request, fitted.Schema), request.KeptColumns)
            {
                Times = request.SurvivalTimes,
            };
            return new Scoring(predictor, fitted.Card, InputKind.Row, request);
        }

        return OpenDense(model.ReadDense(), request);
    }

    /// <exception cref="UsageException">The request asks for something that this kind of model cannot compute.</exception>
    public static void RequireFit(SavedModel model, PredictionRequest request, bool hasTrees)
    {
        foreach (double time in request.SurvivalTimes)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(time);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(time, model.ReadLastSurvivalTime());
        }

        if (request.Explains && !hasTrees)
        {
            throw new UsageException("--explain needs boosted trees (model.kind = trees), because exact SHAP values are "
                + $"computed from their splits; {model.Path} contains a different kind of model. For a regression, `fedactors "
                + "model show` lists the coefficients.");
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
            var rows = new TablePredictor(model, OpenTable(request, schema), request.KeptColumns);
            return new Scoring(rows, model.Card, InputKind.Row, request);
        }

        InputFile.RequireFileOrDirectory("--data", request.Data);
        var scorer = new Scorer(model);
        try
        {
            var images = new ImagePredictor(schema, request.Data, (pixels, scores) => scorer.Score(pixels, scores));
            return new Scoring(images, model.Card, InputKind.Image, request, scorer);
        }
        catch
        {
            scorer.Dispose();
            throw;
        }
    }

    private static Table OpenTable(PredictionRequest request, Schema schema)
    {
        RequireTable(request);
        return TablePredictor.OpenTable(request.Data, schema, request.Table);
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
