using FedActors.Torch.Custom;
using TorchSharp.Modules;
using static TorchSharp.torch;
using Layer = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

namespace My.Networks;

/// <summary>A chain of the blocks that its settings name. Its counterpart is in python/tests/torch_networks.py.</summary>
public sealed class Drawn : Layer
{
    private const int Length = 12;

    private readonly Sequential layers;

    public Drawn(NetworkContext context)
        : base(nameof(Drawn))
    {
        int width = context.Setting<int>("width");
        Layer[] blocks = [.. context.Setting<string[]>("blocks").Select(name => BlockOf(name, width))];
        layers = nn.Sequential([.. blocks, nn.Flatten(), nn.Linear(Length * width, context.Outputs)]);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => layers.call(input);

    private static Layer BlockOf(string name, int n) => name switch
    {
        "numbers" => Of(nn.Linear(1, n), (layer, x) => layer.call(x.unsqueeze(2) - 2)),
        "embedding" => Of(nn.Embedding(5, n, padding_idx: 0), (layer, x) => layer.call(x.to(int64))),
        "dense" => Plain(nn.Linear(n, n)),
        "tied" => Plain(With(nn.Sequential(nn.Linear(n, n), nn.Linear(n, n)),
            pair => ((Linear)pair[1]).weight = ((Linear)pair[0]).weight)),
        "frozen" => Plain(With(nn.Linear(n, n), layer => layer.weight.requires_grad = layer.bias!.requires_grad = false)),
        "transposed" => Plain(With(nn.Linear(n, n), layer => layer.weight = nn.Parameter(layer.weight.detach().t()))),
        "dropout" => Plain(nn.Dropout(0.3)),
        "conv1d" => Channels(nn.Conv1d(n, n, 3, padding: 1, groups: 2)),
        "conv2d" => Image(nn.Conv2d(n, n, 3, padding: 1)),
        "channels-last" => Image(With(nn.Conv2d(n, n, 3, padding: 1),
            layer => layer.weight = nn.Parameter(zeros(n, 3, 3, n).permute(0, 3, 1, 2)))),
        "batch-norm" => Of(nn.BatchNorm1d(Length * n, eps: 0.01), (layer, x) => layer.call(x.flatten(1)).view(x.shape)),
        "batch-norm-2d" => Image(nn.BatchNorm2d(n)),
        "cumulative-norm" => Channels(With(nn.BatchNorm1d(n), layer => layer.momentum = null)),
        "untracked-norm" => Channels(nn.BatchNorm1d(n, track_running_stats: false)),
        "instance-norm" => Channels(nn.InstanceNorm1d(n, affine: true, track_running_stats: true)),
        "group-norm" => Channels(nn.GroupNorm(2, n)),
        "layer-norm" => Plain(nn.LayerNorm(n)),
        "rnn" => Of(nn.RNN(n, n, batchFirst: true), (layer, x) => layer.call(x).Item1),
        "gru" => Of(nn.GRU(n, n / 2, batchFirst: true, bidirectional: true), (layer, x) => layer.call(x).Item1),
        "lstm" => Of(nn.LSTM(n, n, 2, batchFirst: true), (layer, x) => layer.call(x).Item1),
        "attention" => Of(nn.MultiheadAttention(n, 2), (layer, x) => x + Attend(layer, x.transpose(0, 1)).transpose(0, 1)),
        "encoder" => Of(nn.TransformerEncoderLayer(n, 2, 8, dropout: 0, nn.Activations.GELU),
            (layer, x) => layer.call(x.transpose(0, 1), null!, null!).transpose(0, 1)),
        _ => throw new ArgumentException($"there is no block {name}"),
    };

    private static Tensor Attend(MultiheadAttention layer, Tensor steps) =>
        layer.call(steps, steps, steps, null, true, full([Length, Length], float.NegativeInfinity).triu(1)).Item1;

    private static Layer Plain(Layer inner) => Of(inner, (layer, x) => layer.call(x));

    private static Layer Channels(Layer inner) => Of(inner, (layer, x) => layer.call(x.transpose(1, 2)).transpose(1, 2));

    private static Layer Image(Layer inner) =>
        Of(inner, (layer, x) => layer.call(x.transpose(1, 2).unflatten(2, 3, 4)).flatten(2).transpose(1, 2));

    private static Layer Of<T>(T layer, Func<T, Tensor, Tensor> run)
        where T : nn.Module => With(new Block(x => run(layer, x)), block => block.register_module("layer", layer));

    private static T With<T>(T layer, Action<T> change)
    {
        change(layer);
        return layer;
    }

    private sealed class Block(Func<Tensor, Tensor> run) : Layer(nameof(Block))
    {
        public override Tensor forward(Tensor input) => run(input).tanh();
    }
}
