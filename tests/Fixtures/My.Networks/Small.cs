using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>A network with one hidden layer.</summary>
public sealed class Small : nn.Module<Tensor, Tensor>
{
    private readonly Linear hidden, last;

    public Small(int features, int outputs)
        : base(nameof(Small))
    {
        hidden = nn.Linear(features, 16);
        last = nn.Linear(16, outputs);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => last.call(nn.functional.relu(hidden.call(input)));
}
