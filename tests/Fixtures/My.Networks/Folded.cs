using TorchSharp;
using TorchSharp.Modules;
using static TorchSharp.torch;

namespace My.Networks;

/// <summary>Reshapes rows of 64 values into images, and applies a dense layer to each image column.</summary>
public sealed class Folded : nn.Module<Tensor, Tensor>
{
    private readonly Conv2d windows = nn.Conv2d(1, 3, (3, 2), stride: (2, 1), padding: (1, 0), dilation: (1, 2), bias: false);
    private readonly Linear column = nn.Linear(12, 5), last;

    public Folded(int features, int outputs)
        : base(nameof(Folded))
    {
        last = nn.Linear(6 * 5, outputs);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => last.call(column.call(windows.call(input.view(-1, 1, 8, 8)).relu().flatten(1, 2).transpose(1, 2)).relu().flatten(1));
}
