using FedActors.Torch.Custom;
using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace Network1;

/// <summary>An image classifier. Each of the four interfaces is optional: without it, the run's settings apply.</summary>
public sealed class Classifier : nn.Module<Tensor, Tensor>, ICustomLoss, ICustomOptimizer, ICustomMetrics, ICustomData
{
    private readonly Sequential layers;

    public Classifier(NetworkContext context)
        : base(nameof(Classifier))
    {
        (int channels, int classes) = context.InputShape switch
        {
            [int colours, _, _] => (colours, context.Outputs),
            [] => (1, 2), // The examples come from LoadData.
            _ => throw new ArgumentException("this network needs images. For a table, begin with nn.Linear"),
        };
        int width = context.Setting("width", 16);
        layers = nn.Sequential(
            nn.Conv2d(channels, width, 3, padding: 1), nn.BatchNorm2d(width), nn.ReLU(), nn.MaxPool2d(2),
            nn.Conv2d(width, 2 * width, 3, padding: 1), nn.BatchNorm2d(2 * width), nn.ReLU(), nn.AdaptiveAvgPool2d(4),
            nn.Flatten(), nn.Linear(2 * width * 4 * 4, classes));
        RegisterComponents();
    }

    /// <summary>Maps [rows, channels, height, width], with values from 0 to 1, to one logit for each class.</summary>
    public override Tensor forward(Tensor input) => layers.call(input);

    public Tensor Loss(Tensor output, Tensor target) => nn.functional.cross_entropy(output, target, label_smoothing: 0.05);

    public optim.Optimizer CreateOptimizer(IReadOnlyList<Parameter> parameters, double learningRate) =>
        optim.SGD(parameters, learningRate, momentum: 0.5, nesterov: true);

    public IEnumerable<Metric> Metrics(Tensor output, Tensor target) =>
        [new Metric("confidence", output.softmax(1).max(1).values.sum().ToDouble(), Count: target.shape[0])];

    /// <summary>
    /// Called only if data.source = none, as in own-data.conf. Replace the dark and bright noise with your data.
    /// </summary>
    public SiteData LoadData(int site)
    {
        return new SiteData(Train: Draw(200), Test: Draw(50));

        static TensorDataset Draw(int rows)
        {
            Tensor classes = randint(2, [rows]);
            return utils.data.TensorDataset((0.8 * rand(rows, 1, 8, 8)) + (0.2 * classes.view(-1, 1, 1, 1)), classes);
        }
    }
}
