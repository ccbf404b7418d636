namespace FedActors.Seed.Operations;

/// <summary>Stores the weights and the code from which runs start, and decides who may name them by their digest.</summary>
internal sealed class RunUploads(RunCatalog runs, BlobAccess blobs)
{
    private const string Kind = "upload";

    public Problem? Keep(Sha256Digest digest, Stream file, string by)
    {
        try
        {
            _ = SafetensorsReader.ReadHeader(file, $"the model uploaded by {by}");

            // The store does not read a blob that it already has, but the upload must prove that the person has it too.
            file.Position = 0;
            if (Convert.ToHexStringLower(SHA256.HashData(file)) != $"{digest}")
            {
                return Problems.BadSettings($"The model uploaded by {by} does not have the digest {digest.Short}.");
            }

            Store(digest, file, by);
            return null;
        }
        catch (MalformedInputException error)
        {
            return Problems.BadSettings(error.Message);
        }
    }

    /// <summary>Only the archive's structure is read. A seed node neither extracts nor loads its files.</summary>
    public Problem? KeepCode(Sha256Digest digest, Stream file, string by)
    {
        try
        {
            Store(CodeArchive.Read(file, digest).Digest, file, by);
            return null;
        }
        catch (MalformedInputException error)
        {
            return Problems.BadSettings(error.Message);
        }
    }

    /// <summary>A run reveals its initial weights, so the person must have uploaded them or be allowed to fetch them.</summary>
    public bool MayStartFrom(Sha256Digest digest, PeerIdentity person) =>
        runs.Store.Documents.Find(Kind, $"{digest} {person.Name}") is not null
        || (blobs.IsVisibleTo(digest, person) && !blobs.HoldsRawTotals(digest));

    private void Store(Sha256Digest digest, Stream file, string by)
    {
        file.Position = 0;
        runs.Store.KeepUpload(digest, file.CopyTo);
        runs.Store.Documents.TryReplace(Kind, $"{digest} {by}", expected: null, "{}");
    }
}
