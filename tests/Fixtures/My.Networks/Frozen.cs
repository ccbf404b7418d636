using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>A network with a layer normalisation whose parameters are frozen.</summary>
public sealed class Frozen : nn.Module<Tensor, Tensor>
{
    private readonly LayerNorm norm;
    private readonly Linear last;

    public Frozen(int features, int outputs)
        : base(nameof(Frozen))
    {
        norm = nn.LayerNorm(features);
        last = nn.Linear(features, outputs);
        RegisterComponents();
        foreach (Parameter parameter in norm.parameters())
        {
            parameter.requires_grad = false;
        }
    }

    public override Tensor forward(Tensor input) => last.call(norm.call(input));
}
