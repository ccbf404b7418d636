using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Analyses.SavedModels.Blended;

/// <summary>
/// A site's model as a safetensors file: the tensors and notes of two model files under prefixes, and their blend.
/// </summary>
/// <param name="Global">The federation's model file.</param>
internal sealed record SiteModelFile(string Site, byte[] Global, AutoModelFile Own, Blend Blend)
{
    /// <summary>The metadata key that identifies such a file. Its value is the site's name.</summary>
    public const string Note = "fedactors.site";

    private const string NoticeNote = "notice", GlobalPrefix = "global.", OwnPrefix = "own.", BlendTensor = "blend";

    // Earlier releases read this version from the note of boosted trees, and ask for an upgrade.
    private const string Version = "site-1";

    public string Notice => $"this model was fitted to the rows of the site {Site}, and can reveal them. No privacy guarantee "
        + "covers it, so keep it at the site";

    private Dictionary<string, string> Marks => new() { [Note] = Site, [NoticeNote] = Notice };

    /// <exception cref="MalformedInputException">The notes are those of a site's model.</exception>
    public static void RefuseInRun(IReadOnlyDictionary<string, string> notes, string source)
    {
        if (notes.ContainsKey(Note))
        {
            throw new MalformedInputException(source, "this is one site's model, which must not leave that site, so no run can "
                + "use it. Set model.from to the federation's model instead.");
        }
    }

    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static SiteModelFile Read(TensorFile file, string source)
    {
        if (file.Notes!.GetValueOrDefault(TreeModelFile.Note) != Version)
        {
            throw new MalformedInputException(
                source, $"this release reads site models of format {Version} only. Upgrade FedActors.");
        }

        using var content = new MemoryStream(Extract(file, OwnPrefix));
        if (AutoModelFile.Read(content, source) is not { } own
            || file.Tensors.FirstOrDefault(each => each.Name == BlendTensor) is not { IsFloat: true, Dimensions: [>= 2] } stored)
        {
            throw RefuseDamage(source);
        }

        var blend = new float[stored.Dimensions[0]];
        stored.CopyTo(blend);
        bool fits = blend.All(float.IsFinite) && (blend.Length == 2 || blend.Length == 2 + Math.Max(1, own.Plan.Label.Classes));
        return fits
            ? new(file.Notes![Note], Extract(file, GlobalPrefix), own, new Blend(blend[0], blend[1], blend[2..]))
            : throw RefuseDamage(source);
    }

    /// <param name="global">The model in <see cref="Global"/>.</param>
    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public TableModel Load(TableModel global, string source)
    {
        int[] classes = BlendedModels.FindClasses(global, Own);
        bool fits = !classes.Contains(-1) && (classes is not []) == global.Schema.Label.IsClass && Own.Plan.Series is null
            && Own.Plan.Inputs.All(column => global.Features.Sources.Contains(column.Name))
            && Own.WrittenColumns.SequenceEqual(global.Features.WrittenColumns);
        return fits
            ? BlendedModels.Join(global, Own, Blend) with { Notes = [.. global.Notes, Notice], Metadata = Marks }
            : throw RefuseDamage(source);
    }

    /// <param name="card">The global model's card.</param>
    public byte[] ToBytes(ModelCard card)
    {
        float[] blend = [Blend.GlobalWeight, Blend.OwnWeight, .. Blend.Offsets];
        List<StoredTensor> tensors =
            [.. TensorFile.Of(new ModelVector(ModelShape.Flat(blend.Length, BlendTensor), blend)).Tensors];
        Dictionary<string, string> notes =
            new((card with { Privacy = null, Architecture = null }).ToNotes().Concat(Marks)) { [TreeModelFile.Note] = Version };
        foreach ((string prefix, byte[] content) in new[] { (GlobalPrefix, Global), (OwnPrefix, Own.ToBytes()) })
        {
            var member = TensorFile.Read(content, prefix);
            tensors.AddRange(member.Tensors.Select(tensor => tensor.Named(prefix + tensor.Name)));
            member.Notes!.ToList().ForEach(note => notes[prefix + note.Key] = note.Value);
        }

        return Write(new TensorFile(tensors, notes));
    }

    private static MalformedInputException RefuseDamage(string source) =>
        new(source, "this site's model is damaged: its parts do not fit together. Use another copy, or the federation's model.");

    private static byte[] Extract(TensorFile file, string prefix)
    {
        bool Belongs(string name) => name.StartsWith(prefix, StringComparison.Ordinal);
        return Write(new TensorFile(
            [.. file.Tensors.Where(tensor => Belongs(tensor.Name)).Select(tensor => tensor.Named(tensor.Name[prefix.Length..]))],
            file.Notes!.Where(note => Belongs(note.Key) && note.Key != prefix + Note)
                .ToDictionary(note => note.Key[prefix.Length..], note => note.Value)));
    }

    private static byte[] Write(TensorFile file)
    {
        using var content = new MemoryStream();
        file.Write(content.Write);
        return content.ToArray();
    }
}
