using FedActors.Learning.Processes;

namespace FedActors.Cli.Checks;

/// <summary>Determines which tensors and metrics a site would disclose.</summary>
internal static class Disclosures
{
    public static IEnumerable<CheckedTensor> Tensors(FederatedTask task)
    {
        ModelShape model = SharedLayout.ModelOf(task.Shape);
        IEnumerable<CheckedTensor> sent = task.Shape.Tensors.Select(tensor => new CheckedTensor(
            tensor.Name, model.Find(tensor.Name) is null ? "strategy" : tensor.IsBuffer ? "buffer" : "parameter",
            tensor.Dimensions, tensor.Length, Travels: true));
        IEnumerable<CheckedTensor> kept = task.Processes is { } processes
            ? processes.Tensors.Rest.Select(tensor => new CheckedTensor(
                tensor.Name, tensor.Role == TrainerMessage.Tensor.Kept ? "kept" : "frozen", tensor.Shape, tensor.Values, Travels: false))
            : (task.Part?.Whole.Shape.Tensors ?? []).Where(tensor => model.Find(tensor.Name) is null)
                .Select(tensor => new CheckedTensor(tensor.Name, "frozen", tensor.Dimensions, tensor.Length, Travels: false));
        return [.. sent, .. kept];
    }

    /// <param name="note">The result of training, or null if training failed.</param>
    /// <param name="tested">The initial model's scores on the test examples, or null if there are no test examples.</param>
    public static IEnumerable<CheckedMetric> Metrics(UpdateNote? note, Evaluation? tested, RunOptions run, MetricsPolicy policy)
    {
        // Runs with differential privacy send no metrics, because no noise is added to metrics.
        string way = run.Privacy is not null || run.Local.ExamplePrivacy is not null ? "no" : run.Encryption is null ? "clear" : "masked";
        List<CheckedMetric> metrics = [];
        if (note is not null && !run.IsEvaluation)
        {
            MetricsPolicy allowed = policy.For(note.Examples);
            Add("examples", "training", note.Examples, allowed.Allows(SiteMetrics.Examples), "clear");
            Add("steps", "training", note.Steps, allowed.Allows(SiteMetrics.Steps), "clear");
            Add("loss", "training", note.TrainLoss, allowed.Allows(SiteMetrics.TrainLoss) && !run.WithholdsLosses, way);
            AddNamed("training", note.Metrics ?? [], allowed);
        }

        if (tested is not null)
        {
            MetricsPolicy allowed = policy.For(tested.Examples);
            Add("loss", "test", tested.MeasuredLoss, allowed.Allows(SiteMetrics.TestLoss), way);
            Add("accuracy", "test", tested.Accuracy, allowed.Allows(SiteMetrics.TestAccuracy), way);
            AddNamed("test", tested.FurtherMetrics, allowed);
        }

        return metrics;

        void AddNamed(string of, IEnumerable<NamedMetric> named, MetricsPolicy allowed)
        {
            foreach (NamedMetric metric in named)
            {
                Add(metric.Name, of, metric.Value, allowed.Allows(metric) && (way == "masked" || !allowed.IsSmall(metric)), way);
            }
        }

        void Add(string name, string of, double? value, bool isAllowed, string how) =>
            metrics.AddRange(value is null ? [] : [new CheckedMetric(name, of, value, isAllowed ? how : "no")]);
    }
}
