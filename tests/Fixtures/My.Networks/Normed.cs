using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>A network with a layer normalisation.</summary>
public sealed class Normed : nn.Module<Tensor, Tensor>
{
    private readonly LayerNorm norm;
    private readonly Linear last;

    public Normed(int features, int outputs)
        : base(nameof(Normed))
    {
        norm = nn.LayerNorm(features);
        last = nn.Linear(features, outputs);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => last.call(norm.call(input));
}
