namespace FedActors.Federation.Tasks;

/// <summary>
/// Automatic training on examples that only the user's code can read. The <see cref="AutomaticTrainer"/> divides an index of
/// them, in which each row has its position as the only feature, and its class.
/// </summary>
internal sealed class DatasetTrainer : ITrainer, ISiteStatistics
{
    // A float32 holds every whole number up to this one.
    private const int RowsMax = 1 << 24;

    private const string NoValidation = "no validation rows are held out. That needs a data set with indices, a "
        + "loop over the task's batches, and an evaluation that returns the loss of the batches that it is given";

    private readonly TrainerProcesses _processes;
    private readonly int _site;
    private readonly TrainingSecrets _secrets;
    private readonly ProcessTrainer _whole;
    private readonly Lazy<ExampleSet?> _index;
    private AutomaticTrainer? _automatic;
    private ProcessTrainer? _part;

    public DatasetTrainer(TrainerProcesses processes, int site, TrainingSecrets secrets)
    {
        (_processes, _site, _secrets) = (processes, site, secrets);
        _whole = new ProcessTrainer(processes, site, examples: null, secrets);
        _index = new(ReadIndex);
    }

    public long Examples => _whole.Examples;

    /// <summary>Returns null unless the examples have classes. The first call reads every example.</summary>
    public IReadOnlyList<long>? CountClasses() => ProcessSites.CountClasses(_index.Value);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (task.Local.Automatic is not { Validates: true })
        {
            return _whole.Train(task, model, update, cancellation);
        }

        if (_index.Value is not { } index || _part is { IgnoresHeldOut: true })
        {
            TrainingOutcome outcome = _whole.Train(task, model, update, cancellation);
            return outcome is TrainingOutcome.Trained trained ? trained with { Notice = NoValidation } : outcome;
        }

        return Divide(index).Train(task, model, update, cancellation);
    }

    public OwnStatistics? Adapt(TrainingTask task, float[] model, bool? isNeeded) =>
        _processes.Shape.Statistics.Count > 0 && _index.Value is { } index ? Divide(index).Adapt(task, model, isNeeded) : null;

    private AutomaticTrainer Divide(ExampleSet index) => _automatic ??= new(
        _processes.Shape, index, groups: null, isInTimeOrder: false, CreateTrainer, CreateEvaluator,
        (part, model) => CreateEvaluator(part).MeasureStatistics(model))
    {
        MeasureInputs = (part, model, layer) => CreateEvaluator(part).MeasureInputs(model, layer),
    };

    private static int[] ListRows(ExampleSet part) => Array.ConvertAll(part.Features.ToArray(), row => (int)row);

    private static ExampleSet CreateIndex(int rows, float[] labels, int outputs)
    {
        float[] positions = [.. Enumerable.Range(0, rows).Select(row => (float)row)];
        bool areClasses = labels.Length == rows && outputs <= Capabilities.ClassesMax
            && labels.All(label => float.IsInteger(label) && label is >= 0 and < Capabilities.ClassesMax);
        if (!areClasses)
        {
            return ExampleSet.Regression(positions, featureCount: 1, new float[rows], targetCount: 1);
        }

        int[] classes = Array.ConvertAll(labels, label => (int)label);
        return ExampleSet.Classification(positions, featureCount: 1, classes, Math.Max(Math.Max(2, outputs), classes.Max() + 1));
    }

    private ProcessTrainer CreateTrainer(ExampleSet part)
    {
        int[] heldOut = [.. Enumerable.Range(0, _index.Value!.Count).Except(ListRows(part))];
        if (heldOut is [])
        {
            return _whole;
        }

        _part = new ProcessTrainer(_processes, _site, examples: null, _secrets) { HeldOut = heldOut };
        return _part;
    }

    private ProcessEvaluator CreateEvaluator(ExampleSet part) =>
        new(_processes, _site, examples: null, isTraining: true) { Rows = ListRows(part), WantsOnlyLoss = true };

    private ExampleSet? ReadIndex()
    {
        if (!_processes.Ready.SelectsRows)
        {
            return null;
        }

        try
        {
            using TrainerLease lease = _processes.Take(examples: null, CancellationToken.None, _site);
            TrainerMessage.Evaluate question = lease.CreateQuestion(_site) with
            {
                Site = _processes.NameOf(_site), IsTraining = true, WantsAnswers = true, WantsLabels = true,
            };
            var (found, labels) = lease.Process.Evaluate(question, new float[_processes.Shape.Dimension]);
            return found.Examples is > 0 and <= RowsMax ? CreateIndex((int)found.Examples, labels, found.Classes) : null;
        }
        catch (TrainerException error)
        {
            _processes.WarnOfValidation(_processes.Tell("No validation rows are held out", error));
            return null;
        }
    }
}
