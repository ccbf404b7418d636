using TorchSharp.Modules;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using Layer = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

namespace Shared.Deep;

/// <summary>A tiny network with its loss. Each reads flat rows, and plain_fedavg.py has the same layers in PyTorch.</summary>
internal abstract class DeepNetwork(string name) : Layer(name)
{
    public virtual Tensor ComputeLoss(Tensor outputs, Tensor targets) => functional.cross_entropy(outputs, targets);

    public virtual optim.Optimizer CreateOptimizer(double rate) =>
        optim.Adam(parameters().Where(each => each.requires_grad), rate);

    protected static Layer Convolve(int inputs, int outputs, int stride = 1) =>
        Sequential(Conv2d(inputs, outputs, 3, stride, padding: 1, bias: false), BatchNorm2d(outputs));
}

internal sealed class SmallResNet : DeepNetwork
{
    public const int Side = 14, Classes = 10;
    private const int Width = 12;

    private readonly Layer _stem = Convolve(1, Width, stride: 2);
    private readonly Layer _block = Sequential(Convolve(Width, Width), ReLU(), Convolve(Width, Width));
    private readonly Layer _head = Sequential(ReLU(), AvgPool2d(3, 2), Flatten(), Linear(9 * Width, Classes));

    public SmallResNet()
        : base(nameof(SmallResNet)) => RegisterComponents();

    public override Tensor forward(Tensor input)
    {
        Tensor features = _stem.call(input.view(-1, 1, Side, Side)).relu();
        return _head.call(features + _block.call(features));
    }
}

internal sealed class SmallUNet : DeepNetwork
{
    public const int Side = 12;

    private readonly Layer _down = Convolve(1, 4), _bottom = Convolve(4, 8), _merge = Convolve(12, 4), _head = Conv2d(4, 2, 1);

    public SmallUNet()
        : base(nameof(SmallUNet)) => RegisterComponents();

    public override Tensor forward(Tensor input)
    {
        Tensor fine = _down.call(input.view(-1, 1, Side, Side)).relu();
        Tensor coarse = _bottom.call(functional.max_pool2d(fine, 2)).relu();
        Tensor joined = cat([fine, functional.interpolate(coarse, [Side, Side])], 1);
        return _head.call(_merge.call(joined).relu()).flatten(2);
    }

    /// <summary>One minus the soft Dice score.</summary>
    public override Tensor ComputeLoss(Tensor outputs, Tensor targets)
    {
        Tensor lesion = outputs.softmax(1).select(1, 1);
        return 1 - (2 * (lesion * targets).sum() / (lesion + targets).sum());
    }
}

/// <summary>Predicts each next character.</summary>
internal sealed class SmallLstm : DeepNetwork
{
    public const int Characters = 20, Length = 12;

    private readonly Layer _embedding = Embedding(Characters, 12);
    private readonly LSTM _cells = LSTM(12, 32, batchFirst: true);
    private readonly Layer _head = Linear(32, Characters);

    public SmallLstm()
        : base(nameof(SmallLstm)) => RegisterComponents();

    public override Tensor forward(Tensor input) =>
        _head.call(_cells.call(_embedding.call(input.to_type(int64))).Item1).transpose(1, 2);
}

internal sealed class SignalCnn : DeepNetwork
{
    public const int Length = 48, Classes = 8;

    private readonly Layer _layers = Sequential(
        Conv1d(1, 12, 9), ReLU(), MaxPool1d(2), Conv1d(12, 16, 5), ReLU(), AdaptiveMaxPool1d(1), Flatten(), Linear(16, Classes));

    public SignalCnn()
        : base(nameof(SignalCnn)) => RegisterComponents();

    public override Tensor forward(Tensor input) => _layers.call(input.view(-1, 1, Length));
}

/// <summary>A head on frozen random features, which stand for a pretrained base.</summary>
internal sealed class FrozenBase : DeepNetwork
{
    private const int Pixels = SmallResNet.Side * SmallResNet.Side, Features = 256;

    private readonly Layer _base = Linear(Pixels, Features), _head = Linear(Features, SmallResNet.Classes);

    public FrozenBase()
        : base(nameof(FrozenBase))
    {
        RegisterComponents();
        using IDisposable untracked = no_grad();
        using var generator = new Generator(seed: 1);
        foreach (Parameter parameter in _base.parameters())
        {
            parameter.normal_(0, 2 / Math.Sqrt(Pixels), generator);
            parameter.requires_grad = false;
        }
    }

    public override Tensor forward(Tensor input) => _head.call(_base.call(input.view(-1, Pixels)).relu());
}
