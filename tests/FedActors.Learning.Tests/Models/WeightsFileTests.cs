using FedActors.Core;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Vectors;
using FedActors.Learning.Models;

namespace FedActors.Learning.Tests.Models;

/// <summary>Tests what a seed node derives from an initial model file.</summary>
public sealed class WeightsFileTests : IDisposable
{
    private static readonly ModelVector Model = new(
        ModelShape.Of(("base", [2]), ("embed", [1]), ("head", [1]), ("mask", [2]), ("mean", [1]), ("norm.running_var", [1])),
        [1, 2, 3, 3, 0, float.NegativeInfinity, 4, 5]);

    private static readonly TensorRoles Roles =
        new() { Buffers = ["mean"], Frozen = ["base"], Kept = ["mask"], Tied = [["embed", "head"]] };

    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void Without_roles_the_digest_is_that_of_the_weights_and_only_integers_masks_and_statistics_are_told_apart()
    {
        Assert.Equal(ModelFile.Digest(Model), Write(null).Stored.Digest());

        var counter = new StoredTensor(new SafetensorsTensor("counter", SafetensorsDtype.I64, [], 8), sink => sink(new byte[8]));
        ModelShape shape = Write(null, counter).Travelling([]);

        Assert.Equal("base[2], embed[1], head[1], mean[1], norm.running_var[1]", $"{shape}");
        Assert.Equal(["norm.running_var"], shape.Buffers.Select(buffer => buffer.Name));
    }

    [Fact]
    public void With_roles_frozen_tensors_stay_a_tied_one_travels_once_and_the_roles_count_in_the_digest()
    {
        WeightsFile file = Write(Roles);
        ModelShape shape = file.Travelling([]);

        Assert.Equal([3, 4, 5], file.Read(shape).Values.ToArray());
        Assert.Equal(["mean"], shape.Buffers.Select(buffer => buffer.Name));
        Assert.Equal(ModelFile.Digest(new ModelVector(ModelShape.Flat(2, "base"), [1, 2])),
            file.FrozenDigest(shape.Tensors.Select(tensor => tensor.Name)));
        Assert.Equal("base[2], embed[1]", $"{file.Travelling(["head", "ba*"])}");
        Assert.NotEqual(ModelFile.Digest(Model), file.Stored.Digest());
    }

    [Fact]
    public void A_file_without_its_base_gives_the_recorded_digest_and_refuses_another_choice_of_tensors()
    {
        WeightsFile file = Write(Roles with { OmitsBase = true, FrozenDigest = $"{ModelFile.Digest(Model)}" });

        Assert.Equal(ModelFile.Digest(Model), file.FrozenDigest([]));
        Assert.Contains("a different set of trained tensors", Assert.Throws<MalformedInputException>(() => file.Travelling(["mean"])).Message);
    }

    [Theory]
    [InlineData("BOOL", 1, 1)]
    [InlineData("U8", 255, 255)]
    [InlineData("I8", -127.8f, -128)]
    [InlineData("U16", 65_535, 65_535)]
    [InlineData("I16", -300, -300)]
    [InlineData("U32", 2.4f, 2)]
    [InlineData("I32", -70_000, -70_000)]
    [InlineData("U64", 1 << 24, 1 << 24)]
    [InlineData("I64", -(1 << 24), -(1 << 24))]
    public void Exchanged_integers_are_filed_in_their_type_and_read_back_in_the_trainers_order(string type, float mean, int whole)
    {
        var roles = new TensorRoles { Kept = ["z"], Agreed = new Dictionary<string, IntegerTensor> { ["z"] = new(type) } };
        var trained = new ModelVector(ModelShape.Of(("a", [1]), ("z", [2])), [0.5f, 0, mean]);

        new ModelRest(() => [], roles).Join(TensorFile.Of(trained), new Dictionary<string, string>()).Save(_path);

        var file = new WeightsFile(_path);
        Assert.Equal(type, file.Find(["z"])!.Form.Dtype.Text());
        Assert.Equal([0.5f, 0, whole], file.Read(file.Travelling([])).Values.ToArray());
    }

    [Theory]
    [InlineData("{")]
    [InlineData("""{"agreed":{"a":{"type":"F16"}}}""")]
    [InlineData("""{"empty":{"a":[1]}}""")]
    [InlineData("""{"frozen":null}""")]
    [InlineData("""{"tied":[[]]}""")]
    [InlineData("""{"kept_digest":"x"}""")]
    [InlineData("""{"adapter":{}}""")]
    public void A_damaged_note_is_refused(string note)
    {
        (TensorFile.Of(Model) with { Notes = new Dictionary<string, string> { ["fedactors.tensors"] = note } }).Save(_path);

        Assert.Contains(
            "fedactors.tensors is damaged", Assert.Throws<MalformedInputException>(() => new WeightsFile(_path)).Message);
    }

    private WeightsFile Write(TensorRoles? roles, params StoredTensor[] more)
    {
        IReadOnlyDictionary<string, string> notes = new Dictionary<string, string> { ["format"] = "pt" };
        new TensorFile([.. TensorFile.Of(Model).Tensors, .. more], roles?.AddTo(notes) ?? notes).Save(_path);
        return new WeightsFile(_path);
    }
}
