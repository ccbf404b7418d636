using FedActors.Torch.Custom;
using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>The line y = slope * x, with its own data, loss, optimizer and metric, all easy to follow by hand.</summary>
public sealed class Line : nn.Module<Tensor, Tensor>, ICustomData, ICustomLoss, ICustomOptimizer, ICustomMetrics
{
    private readonly Parameter slope = nn.Parameter(zeros(1));
    private readonly float _truth;

    public Line(NetworkContext context)
        : base(nameof(Line))
    {
        _truth = context.Setting<float>("truth");
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => slope * input;

    /// <summary>Site 0 has x = 1, 2 and site 1 has x = 1, 2, 3.</summary>
    public SiteData LoadData(int site)
    {
        Tensor x = arange(1, site + 3, dtype: float32);
        return new SiteData(utils.data.TensorDataset(x, _truth * x), utils.data.TensorDataset(x, _truth * x));
    }

    public Tensor Loss(Tensor output, Tensor target) => (output - target).abs().mean();

    public optim.Optimizer CreateOptimizer(IReadOnlyList<Parameter> parameters, double learningRate) =>
        optim.SGD(parameters, 2 * learningRate);

    public IEnumerable<Metric> Metrics(Tensor output, Tensor target) =>
        [new Metric("covered", output.sum().ToDouble(), target.sum().ToDouble())];
}
