using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>A network with constants and intermediate results, for which TorchSharp creates separate objects.</summary>
public abstract class Constants : nn.Module<Tensor, Tensor>
{
    private readonly Linear hidden, last;

    protected Constants(int features, int outputs)
        : base(nameof(Constants))
    {
        hidden = nn.Linear(features, 16);
        last = nn.Linear(16, outputs);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input)
    {
        Tensor scaled = input;
        for (int i = 0; i < 20; i++)
        {
            scaled = (scaled * 2.0) / 2.0;
        }

        return last.call((hidden.call(scaled).relu() * 0.5) + 0.1).clamp(-50.0, 50.0);
    }
}
