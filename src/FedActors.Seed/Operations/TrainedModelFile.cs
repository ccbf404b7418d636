using FedActors.Learning.Models;

namespace FedActors.Seed.Operations;

/// <summary>Assembles the file of a model that was trained in rounds from the store.</summary>
internal static class TrainedModelFile
{
    /// <param name="view">The view of the caller.</param>
    /// <param name="describe">Completes a card that has only the run and the round.</param>
    public static (OutgoingModel?, Problem?) Find(SeedView view, ModelOrder request, Func<ModelCard, ModelCard> describe)
    {
        if (view.Model(request.Run, request.Round, site: null, out Problem? problem) is not { } place || problem is not null)
        {
            return (null, problem);
        }

        PeerIdentity caller = view.Caller.Identity;
        Sha256Digest digest = Sha256Digest.Parse(place.Digest);
        string? owedRun = request.IsFinal ? request.Run : null;
        if (caller.Role == PeerRole.Node ? view.Blobs.IsWithheldFrom(digest, caller, owedRun) : view.Blobs.HoldsRawTotals(digest))
        {
            return OutgoingModel.Refuse(
                403, Reasons.WrongRole, $"{caller.Name} may not download the model of run {place.RunId}.");
        }

        IBlobStore blobs = view.Catalog.Store.Blobs;
        string? trained = blobs.Find(digest), whole = place.Whole is null ? null : blobs.Find(Sha256Digest.Parse(place.Whole));
        if (trained is null || (place.Whole is not null && whole is null))
        {
            return OutgoingModel.Refuse(
                404, Reasons.UnknownBlob, $"The model of round {place.Round} is no longer in the store.");
        }

        var card = new ModelCard
        {
            RunId = place.RunId, Round = place.Round, Partial = place.Partial,
            NeedsSiteStatistics = place.NeedsSiteStatistics == true,
        };
        card = describe(card);
        ModelRest? rest = whole is null ? null : ModelRest.Of(new WeightsFile(whole));

        // The store deletes the models of old rounds, but an open file stays readable.
        FileStream source = DurableFile.OpenRead(trained);
        TensorFile tensors = TensorFile.Of(SafetensorsReader.ReadHeader(source, trained), (position, bytes) =>
        {
            source.Position = position;
            source.ReadExactly(bytes);
        });
        TensorFile file = rest?.Join(tensors, card.ToNotes()) ?? tensors with { Notes = card.ToNotes() };
        return (new OutgoingModel(file.Length, stream => file.Write(stream.Write), source), null);
    }
}
