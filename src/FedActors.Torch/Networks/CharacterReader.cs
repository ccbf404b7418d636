using TorchSharp.Modules;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>The TorchSharp module of <see cref="CharacterNetwork"/>.</summary>
internal sealed class CharacterReader : nn.Module<Tensor, Tensor>
{
    private readonly Embedding embedding;
    private readonly LSTM lstm;
    private readonly Linear fc;

    public CharacterReader(CharacterNetwork network)
        : base("lstm")
    {
        embedding = nn.Embedding(network.Characters, CharacterNetwork.Embedding);
        lstm = nn.LSTM(CharacterNetwork.Embedding, CharacterNetwork.Units, CharacterNetwork.Layers, batchFirst: true);
        fc = nn.Linear(CharacterNetwork.Units, network.Characters);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input)
    {
        (Tensor read, _, _) = lstm.call(embedding.call(input.to(int64)));
        return fc.call(read.select(1, -1));
    }
}
