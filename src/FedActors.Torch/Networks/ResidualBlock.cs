using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>
/// Two convolutions whose output is added to their input. If the number of channels changes, the image size is halved.
/// </summary>
internal sealed class ResidualBlock : nn.Module<Tensor, Tensor>
{
    private readonly nn.Module<Tensor, Tensor> conv1, bn1, conv2, bn2;
    private readonly nn.Module<Tensor, Tensor>? downsample;

    public ResidualBlock(int inputs, int outputs)
        : base(nameof(ResidualBlock))
    {
        int stride = inputs == outputs ? 1 : 2;
        (conv1, bn1) = (Convolution(inputs, outputs, 3, stride), Norm(outputs));
        (conv2, bn2) = (Convolution(outputs, outputs, 3), Norm(outputs));
        downsample = stride == 1 ? null : nn.Sequential(("0", Convolution(inputs, outputs, 1, stride)), ("1", Norm(outputs)));
        RegisterComponents();
    }

    public override Tensor forward(Tensor input)
    {
        Tensor inner = bn1.call(conv1.call(input)).relu_();
        return bn2.call(conv2.call(inner)).add_(downsample?.call(input) ?? input).relu_();
    }

    /// <summary>Creates a convolution without a bias, because the normalisation layer that follows has its own bias.</summary>
    public static nn.Module<Tensor, Tensor> Convolution(int inputs, int outputs, int window, int stride = 1) =>
        nn.Conv2d(inputs, outputs, window, stride: stride, padding: window / 2, bias: false);

    /// <summary>Creates a group normalisation layer.</summary>
    public static nn.Module<Tensor, Tensor> Norm(int channels) => nn.GroupNorm(ResidualNetwork.Groups, channels);
}
