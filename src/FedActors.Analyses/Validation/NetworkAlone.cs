using System.Numerics.Tensors;

namespace FedActors.Analyses.Validation;

/// <summary>
/// Trains the model that a site could have had without the federation. Training goes through stages that fit the rows ever more
/// closely. A fifth of the rows chooses the stage, and training is then repeated on all rows. The run's rates and steps are not
/// used, because they suit the run's server step.
/// </summary>
/// <param name="weights">The run's class weights, which are part of the task; null for none.</param>
internal sealed class NetworkAlone(LocalNetwork network, ulong seed, ClassWeights? weights, CancellationToken cancellation)
{
    private const int Folds = 5, PatienceMin = 5, PatienceMax = 10, StagesMin = 20;
    private const int BatchSize = 32, StepsMin = 10, LinearSteps = 40;
    private const double AdamRate = 0.001, GainMin = 0.002;

    // The L2 penalties on the summed loss. scikit-learn's default is 1.
    private static readonly double[] Penalties = [300, 100, 30, 10, 3, 1, 0.3];

    private long _examplesLeft = network.ExamplesMax;
    private bool _isCutShort;

    /// <summary>Whether the examples are sorted by time, so that the latest ones must choose the stage.</summary>
    public bool IsInTimeOrder { get; init; }

    /// <summary>
    /// Whether to return the chosen stage itself, which halves the work. It then holds out the same share of the rows as a site
    /// does in automatic training, whose model is not trained again either.
    /// </summary>
    public bool SkipsRepeat { get; init; }

    /// <param name="groups">The group of each example.</param>
    /// <exception cref="AnalysisException">There are too few rows, or training failed.</exception>
    public float[] Train(ExampleSet examples, int[] groups, List<string> warnings)
    {
        (ExampleSet fitted, ExampleSet validation) = Split(examples, groups);
        float[]? ofClass = weights is null ? null : ClassWeighting.Of(weights, examples, new LocalTraining());
        (float[]? Model, int Stage, double Loss, long Cost) best = (null, 0, double.PositiveInfinity, 0);
        long stalled = 0, patience = Math.Clamp(network.ExamplesMax / StagesMin / fitted.Count, PatienceMin, PatienceMax);
        foreach ((int stage, float[] model) in Stages(fitted).Index())
        {
            double loss = LossOf(model, validation, ofClass);
            stalled = loss < (1 - GainMin) * best.Loss ? 0 : stalled + 1;
            best = loss < best.Loss ? (model, stage, loss, network.ExamplesMax - _examplesLeft) : best;
            if (stalled == patience)
            {
                break;
            }
        }

        if (_isCutShort)
        {
            warnings.Add(OwnModelComparison.CutShort);
        }

        if (best.Model is null)
        {
            throw new AnalysisException("the model is too large for the bound on work, or has diverged");
        }

        bool repeats = !SkipsRepeat && best.Cost * examples.Count / fitted.Count <= _examplesLeft;
        return repeats ? Stages(examples).ElementAtOrDefault(best.Stage) ?? best.Model : best.Model;
    }

    private (ExampleSet Fitted, ExampleSet Validation) Split(ExampleSet examples, int[] groups)
    {
        int[] rows = [.. Enumerable.Range(0, examples.Count)];

        // A large site validates on less than a fifth, because every stage scores those rows.
        int least = SkipsRepeat ? AutomaticTask.Folds : Folds;
        int count = (int)Math.Max(least, Math.Min(1000, 2L * StagesMin * rows.Length / Math.Max(1, network.ExamplesMax)));
        int[] folds = IsInTimeOrder ? Array.ConvertAll(rows, row => (int)((long)row * count / rows.Length))
            : FoldDraw.Of(examples, groups, count, seed);
        int last = folds.Max();
        HashSet<int> held = [.. groups.Where((_, row) => folds[row] == last)];
        int[] fitted = Array.FindAll(rows, row => !held.Contains(groups[row]));
        return fitted.Length == 0 ? throw new AnalysisException("it needs the rows of at least two people")
            : (examples.Subset(fitted), examples.Subset(Array.FindAll(rows, row => held.Contains(groups[row]))));
    }

    private IEnumerable<float[]> Stages(ExampleSet rows) => network.Linear is { } spec ? ByPenalty(spec, rows) : ByEpoch(rows);

    /// <summary>Yields a moving average of the weights after each epoch, or after a part of a long one.</summary>
    private IEnumerable<float[]> ByEpoch(ExampleSet rows)
    {
        ITrainer trainer = network.TrainerOn(rows);
        int steps = (int)Math.Max(StepsMin, Math.Min(rows.Count, network.ExamplesMax / StagesMin) / BatchSize);
        float[] model = [.. network.First], average = model;
        for (int stage = 1; TrySpend(steps * Math.Min(BatchSize, rows.Count)); stage++)
        {
            Descend(trainer, model, TaskOf(stage, steps, BatchSize, AdamRate));
            average = [.. average];
            TensorPrimitives.Lerp(average, model, 0.5f, average);
            yield return average;
        }
    }

    /// <summary>Yields the optimum for each penalty. The penalty pulls towards the best constant, and not towards zero.</summary>
    private IEnumerable<float[]> ByPenalty(ModelSpec spec, ExampleSet rows)
    {
        ITrainer trainer = network.TrainerOn(rows);
        float squares = rows.Stored is null ? TensorPrimitives.SumOfSquares(rows.Features)
            : Enumerable.Range(0, rows.Count).Sum(row => TensorPrimitives.SumOfSquares(rows.GetRows(row, 1)));
        double rate = 0.5 / Math.Sqrt(1 + (squares / rows.Count));
        double[] rates = [rate, rate / 4, rate / 16];

        // Batches are equally large, because a small last one would add noise.
        int batches = Math.Max(Math.Clamp(rows.Count / BatchSize, 1, 8), rows.Count / (8 * BatchSize));
        int batch = (rows.Count + batches - 1) / batches, round = 0;
        float[] constant = ConstantOf(spec, rows), model = [.. constant];
        foreach (double penalty in Penalties.TakeWhile(_ => TrySpend(rates.Length * LinearSteps * batch)))
        {
            var objective = new LocalObjective { Proximal = penalty / rows.Count, Anchor = constant };
            foreach (double falling in rates)
            {
                Descend(trainer, model, TaskOf(++round, LinearSteps, batch, falling) with { Objective = objective });
            }

            yield return [.. model];
        }
    }

    private float[] ConstantOf(ModelSpec spec, ExampleSet rows)
    {
        float[]? ofClass = weights is null ? null : ClassWeighting.Of(weights, rows, new LocalTraining());
        float LogCount(int label) => MathF.Log(0.5f + (rows.Labels.Count(label) * (ofClass?[label] ?? 1)));
        var model = new ModelVector(spec.Shape);
        Span<float> biases = model[spec.TensorOf(0, "bias")];
        for (int output = 0; output < biases.Length; output++)
        {
            biases[output] = !rows.IsClassification ? TensorPrimitives.Sum(rows.Targets) / rows.Count
                : LogCount(biases.Length == 1 ? 1 : output) - LogCount(0);
        }

        return model.Values.ToArray();
    }

    private bool TrySpend(long examples)
    {
        _isCutShort = examples > _examplesLeft;
        _examplesLeft -= _isCutShort ? 0 : examples;
        return !_isCutShort;
    }

    private TrainingTask TaskOf(int round, int steps, int batch, double rate) => new(seed, new(round), new ClientId(0), new()
    {
        Optimizer = LocalOptimizer.Adam, LearningRate = rate, BatchSize = batch, Epochs = steps, StepsMax = steps,
        ClassWeights = weights,
    });

    private void Descend(ITrainer trainer, float[] model, TrainingTask task)
    {
        var update = new float[model.Length];
        if (trainer.Train(task, model, update, cancellation) is TrainingOutcome.Failed failed)
        {
            throw new AnalysisException(failed.HasDiverged ? "training has diverged" : failed.Reason);
        }

        TensorPrimitives.Add(model, update, model);
    }

    private double LossOf(float[] model, ExampleSet rows, float[]? ofClass)
    {
        HeldOut scored = HeldOut.Of(TrainedFolds.TargetOf(rows.ClassCount), [network.Predict(model, rows)]);
        return Enumerable.Range(0, rows.Count).Sum(row =>
            rows.IsClassification ? scored.LogLoss(row) * (ofClass?[rows.Labels[row]] ?? 1) : scored.SquaredError(row));
    }
}
