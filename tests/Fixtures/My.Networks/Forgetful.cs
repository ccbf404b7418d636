using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>A network whose constructor does not register its components.</summary>
public sealed class Forgetful(int features, int outputs) : nn.Module<Tensor, Tensor>(nameof(Forgetful))
{
    private readonly Linear only = nn.Linear(features, outputs);

    public override Tensor forward(Tensor input) => only.call(input);
}
