using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>
/// Keeps a broken trainer's update at the site. Size alone proves nothing, because a newcomer's update is large too, so a large
/// update is tested by training again. Decision record 53 gives the reasons for the constants.
/// </summary>
internal sealed class UpdateGuard(
    LocalCentre centre, Strategy strategy, TrainingTask task, ModelVector model, CancellationToken cancellation)
{
    // An update is tested above these multiples of the usual norm. The test of a gradient is exact, so it can begin sooner.
    private const double GradientRatioMax = 4, RatioMax = 10, ExcludedShare = 0.3;

    // A gradient must give this share of the fall that it predicts. Rounding can hide a fall below the minimum.
    private const double SlopeShareMin = 0.05, FallMin = 1e-6;

    // Changes of the training loss, as shares of it.
    private const double ClearFall = 0.2, ClearRise = 0.05;

    // The least agreement with an update from another random seed, without and with a clear fall of the loss.
    private const double CosineMin = 0.5, CosineAfterFallMin = 0.1;

    // Beside two random directions, noise lowers the loss this many times as much in fewer than 1 of 100 tests.
    private const int RandomDirections = 2, ChanceFactor = 8;

    private static readonly float[] Fractions = [1, 1f / 32, 1f / 1024];

    /// <summary>The step along the gradient of the reported loss; null if the update is anything else.</summary>
    private double? GradientStep => task.Local.WeightDecay == 0 ? task.Local.Automatic!.GradientStep : null;

    private IEnumerable<Range> Parameters => model.Shape.Tensors.Where(tensor => !tensor.IsBuffer)
        .Select(tensor => tensor.Offset..(tensor.Offset + tensor.Length));

    /// <summary>Replaces a faulty update, and returns whether it did.</summary>
    public bool Contain(float[] update, TrainingOutcome.Trained trained)
    {
        if (FindBound() is not { Usual: { } size } bound)
        {
            return false;
        }

        double usual = Math.Pow(2, size), norm = MeasureNorm(update), limit = usual * ChooseRatio(bound, trained.Examples);

        // The usual size is that of clipped updates.
        double clipped = Math.Min(norm, Math.Min(centre.ClipNorm ?? norm, task.Local.ClipNorm ?? norm));
        if (!double.IsFinite(norm) || clipped <= limit)
        {
            return false;
        }

        if (IsSound(update, norm, trained))
        {
            // A trainer that fails in every round will pass once by chance, and one such update can spoil the run.
            if (bound.IsExcluded)
            {
                TensorPrimitives.Multiply(update, (float)(limit / norm), update);
            }

            return false;
        }

        if (bound.Shrinks)
        {
            TensorPrimitives.Multiply(update, (float)(usual / norm), update);
        }
        else
        {
            Array.Clear(update);
        }

        return true;
    }

    /// <summary>Describes the update as it is sent; null if the task does not ask for that.</summary>
    public UpdateCheck? Describe(float[] update, bool isFaulty)
    {
        if (FindBound() is not { } bound)
        {
            return null;
        }

        double size = Math.Round(16 * Math.Log2(MeasureNorm(update))) / 16;
        return new UpdateCheck
        {
            Size = double.IsFinite(size) ? Math.Clamp(size, -UpdateCheck.SizeMax, UpdateCheck.SizeMax) : null,
            IsUnbounded = bound.Usual is null,
            IsFaulty = isFaulty,
        };
    }

    /// <summary>Removes the validation loss if the site is excluded.</summary>
    public IEnumerable<NamedMetric> Filter(IEnumerable<NamedMetric> metrics) =>
        FindBound() is { IsExcluded: true } ? metrics.Where(metric => !ValidationPool.IsLoss(metric)) : metrics;

    /// <summary>A test would spend privacy budget, and cannot judge a strategy's own vectors or personal models.</summary>
    private UpdateBound? FindBound() => task.Local.ExamplePrivacy is null
        && strategy is { SharedVectors.Count: 0, SharedNumbers.Count: 0, HasGlobalModel: true, HasPersonalModels: false }
        ? task.Local.Automatic?.Bound : null;

    private double ChooseRatio(UpdateBound bound, long rows)
    {
        // A site with more rows may take more steps, whose noise adds up.
        double moreRows = Math.Max(1, (double)rows / (bound.Rows ?? rows));
        double ratio = GradientStep is null ? RatioMax * Math.Sqrt(moreRows) : GradientRatioMax;
        return bound.IsExcluded ? ratio * ExcludedShare : ratio;
    }

    private bool IsSound(float[] update, double norm, TrainingOutcome.Trained trained) =>
        GradientStep is { } step && trained.TrainLoss is not null
            ? IsGradient(update, norm * norm / step * trained.LossUnit, trained)
            : IsProgress(update, norm, trained);

    /// <summary>Whether the loss on the same batches falls along the update as it does along a gradient of that length.</summary>
    private bool IsGradient(float[] update, double predictedFall, TrainingOutcome.Trained trained)
    {
        double loss = trained.TrainLoss!.Value, fallMin = FallMin * Math.Max(loss, trained.LossUnit);
        return predictedFall < fallMin || Fractions.TakeWhile(fraction => fraction * predictedFall >= fallMin).Any(fraction =>
            loss - Probe(Move(update, fraction), task.RunSeed, trained)?.Loss >= SlopeShareMin * fraction * predictedFall);
    }

    /// <summary>Whether the update does no harm, and either recurs with another random seed or beats random steps.</summary>
    private bool IsProgress(float[] update, double norm, TrainingOutcome.Trained trained)
    {
        if (Probe(Move(update, 1), task.RunSeed, trained) is not var (_, after)
            || Probe(model, task.RunSeed ^ 1, trained) is not var (repeated, repeatedLoss))
        {
            return false;
        }

        double loss = trained.TrainLoss ?? 0, rise = after - trained.TrainLoss ?? 0;
        double chance = 3 * Math.Abs(repeatedLoss - loss ?? 0);
        bool doesHarm = rise > (ClearRise * Math.Abs(loss)) + chance;

        // Noise too can lower the loss, if the model is confidently wrong about the site's own class.
        double cosineMin = rise < -ClearFall * Math.Abs(loss) ? CosineAfterFallMin : CosineMin;
        return !doesHarm
            && (Dot(update, repeated) > cosineMin * norm * MeasureNorm(repeated) || BeatsRandomSteps(-rise, norm, trained));
    }

    /// <summary>Other batches give another direction if few rows are still wrong, but each update fits its own batches.</summary>
    /// <param name="fall">How much the update has lowered the loss on those batches.</param>
    private bool BeatsRandomSteps(double fall, double norm, TrainingOutcome.Trained trained)
    {
        if (fall <= 0)
        {
            return false;
        }

        var random = new SeededRandom(task.RunSeed ^ 1, task.Round.Value, task.Client.Value, RandomPurpose.Faults);
        float[] step = new float[model.Dimension];
        double? squares = 0;
        for (int direction = 0; direction < RandomDirections; direction++)
        {
            foreach (Range tensor in Parameters)
            {
                foreach (ref float value in step.AsSpan(tensor))
                {
                    value = (float)random.NextGaussian();
                }
            }

            ModelVector moved = Move(step, (float)(norm / MeasureNorm(step)));
            double? change = Probe(moved, task.RunSeed, trained)?.Loss - trained.TrainLoss;
            squares += change * change;
        }

        return fall * fall > ChanceFactor * ChanceFactor * squares / RandomDirections;
    }

    /// <summary>Trains once more without changing the site's saved state. Returns null if the trainer fails.</summary>
    private (float[] Update, double? Loss)? Probe(ModelVector start, ulong seed, TrainingOutcome.Trained first)
    {
        bool wasCut = task.Enough.IsCancellationRequested && first.Steps > 0;
        LocalTraining local = task.Local with { EvaluateFirst = false, StepsMax = wasCut ? first.Steps : task.Local.StepsMax };
        TrainingTask probe = task with
        {
            RunSeed = seed, Local = local, Enough = default, ValidationMin = centre.ValidationMin, Received = model.Memory,
        };
        float[] update = LargeVectors.Allocate<float>(model.Dimension);
        var work = new CentreWork(strategy, centre.Trainer, probe, start, update, new FrozenMemory(centre.Memory), cancellation);
        return work.Run(strategy) is TrainingOutcome.Trained trained ? (update, trained.TrainLoss) : null;
    }

    private ModelVector Move(float[] update, float fraction)
    {
        var moved = new ModelVector(model.Shape);

        // A protecting trainer divides the model's change by this share.
        double share = task.Local.Automatic!.Protection?.Share ?? 1;
        TensorPrimitives.Multiply(update, (float)(fraction * share), moved.Values);
        TensorPrimitives.Add(moved.Values, model.Values, moved.Values);
        return moved;
    }

    private double MeasureNorm(float[] update) =>
        Math.Sqrt(Parameters.Sum(range => Reductions.NormSquared(update.AsSpan(range))));

    private double Dot(float[] left, float[] right) =>
        Parameters.Sum(range => Reductions.Dot(left.AsSpan(range), right.AsSpan(range)));

    private sealed class FrozenMemory(ICentreMemory memory) : ICentreMemory
    {
        public float[]? Find(string name, RoundNumber before) => memory.Find(name, before);

        public void Save(string name, RoundNumber round, float[] values, bool isProvisional)
        {
        }

        public void Settle(RoundNumber round)
        {
        }
    }
}
