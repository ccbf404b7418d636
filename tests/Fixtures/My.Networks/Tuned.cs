using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>A head on a frozen base, with batch normalisation and a random buffer of integers.</summary>
public sealed class Tuned : nn.Module<Tensor, Tensor>
{
    private readonly Sequential body;
    private readonly Linear head;

    public Tuned(int features, int outputs)
        : base(nameof(Tuned))
    {
        body = nn.Sequential(nn.Linear(features, 8), nn.BatchNorm1d(8), nn.Tanh());
        head = nn.Linear(8, outputs);
        RegisterComponents();
        register_buffer("order", randperm(8));
        foreach (Parameter parameter in body.parameters())
        {
            parameter.requires_grad = false;
        }
    }

    public override Tensor forward(Tensor input) => head.call(body.call(input).index_select(1, get_buffer("order")!));
}
