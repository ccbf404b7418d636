using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Training;

/// <summary>Evaluates a network on a set of examples.</summary>
internal sealed class Measurement
{
    private readonly Dictionary<string, NamedMetric> _metrics = [];
    private readonly List<float> _answers = [];
    private int _classes;

    /// <param name="wantsAnswers">
    /// Whether to return a row for each example: the true label, followed by the class probabilities or predicted values.
    /// </param>
    public static (TrainerMessage.Evaluated Result, float[] Answers) Of(Network network, IExamples examples, bool wantsAnswers)
    {
        var sums = new Measurement();
        using IDisposable untracked = no_grad();
        network.Module.eval();
        foreach (int[] rows in network.DivideRows(examples.Count))
        {
            using DisposeScope scope = NewDisposeScope();
            (Tensor inputs, Tensor targets) = examples.Load(rows);
            sums.Add(network.Module, network.Run(inputs), targets.to(network.Device), wantsAnswers);
        }

        NamedMetric[] all = [.. sums._metrics.Values];
        string[] invalid = [.. all.Where(metric => !metric.IsValid).Select(metric => metric.Name)];
        double? loss = invalid.Contains("loss") ? null : sums._metrics["loss"].Value;
        bool hasNames = network is { IsBuiltIn: false, Module: not jit.ScriptModule } && loss is not null;
        return (new TrainerMessage.Evaluated
        {
            Examples = examples.Count,
            Loss = loss,
            Accuracy = sums._metrics.GetValueOrDefault("accuracy")?.Value,
            Classes = sums._classes,
            IsCustom = network.Module is ICustomLoss,
            Metrics = hasNames ? [.. all.Where(metric => metric.IsValid)] : null,
            Problem = hasNames && invalid.Length > 0
                ? $"metrics with an invalid name, total or count are dropped: {string.Join(", ", invalid)}" : null,
        }, [.. sums._answers]);
    }

    /// <summary>Whether a measurement would give more than a loss. It runs the network on the first batch.</summary>
    public static bool GivesScores(Network network, IExamples examples, bool wantsAnswers)
    {
        using DisposeScope scope = NewDisposeScope();
        (Tensor inputs, Tensor targets) = examples.Load(network.DivideRows(examples.Count).First());
        Tensor output = network.Run(inputs);
        return network.Module is ICustomMetrics || HasClasses(output, targets) || (wantsAnswers && HasValues(output, targets));
    }

    private static bool HasClasses(Tensor output, Tensor target) =>
        !target.is_floating_point() && target.dim() == 1 && output.shape is [_, > 1];

    private static bool HasValues(Tensor output, Tensor target) =>
        target.is_floating_point() && output.dim() <= 2 && output.numel() == target.numel();

    private void Add(nn.Module module, Tensor output, Tensor target, bool wantsAnswers)
    {
        // Work in float64 on the CPU, because MPS has no such type. A larger output, such as a mask, only gives its loss.
        bool isRow = output.dim() <= 2, hasClasses = HasClasses(output, target);
        (Tensor found, Tensor truth) = isRow ? (output.cpu().to_type(float64), target.cpu()) : (output, target);
        long rows = truth.shape[0];
        double loss = module is ICustomLoss custom
            ? Losses.MeanOf(custom, output, target).ToDouble() * rows
            : Losses.Of(found, truth).cpu().to_type(float64).sum().ToDouble();
        Add(new Metric("loss", loss, rows));
        if (hasClasses)
        {
            (_classes, found) = ((int)found.shape[1], found.softmax(1));
            Add(new Metric("accuracy", (found.argmax(1).eq(truth) & found.isfinite().all(1)).sum().ToDouble(), rows));
        }

        if (wantsAnswers && (hasClasses || HasValues(output, target)))
        {
            _answers.AddRange(HostMemory.Read(cat([truth.reshape(rows, -1).to_type(float64), found.reshape(rows, -1)], 1)));
        }

        foreach (Metric metric in (module as ICustomMetrics)?.Metrics(output, target) ?? [])
        {
            Add(metric.Name != "loss" && !(hasClasses && metric.Name == "accuracy") ? metric
                : throw new ShareableException($"FedActors computes the metric {metric.Name} itself. Give yours another name"));
        }
    }

    private void Add(Metric part)
    {
        NamedMetric sum = _metrics.GetValueOrDefault(part.Name) ?? new NamedMetric(part.Name, MetricKind.Mean, 0, 0);
        _metrics[part.Name] = sum with { Total = sum.Total + part.Total, Count = sum.Count + part.Count };
    }
}
