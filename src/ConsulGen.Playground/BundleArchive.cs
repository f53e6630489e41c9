using System.IO.Compression;

namespace ConsulGen.Playground;

/// <summary>A bundle as a ZIP archive with file modes. The same bundle always gives the same bytes.</summary>
internal static class BundleArchive
{
    private const int RegularFile = 0x8000;

    /// <summary>The first day that ZIP archives can have.</summary>
    private static readonly DateTimeOffset Time = new(1980, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <returns>Everything is in a directory that is named after the bundle.</returns>
    public static byte[] Create(Bundle bundle)
    {
        using var output = new MemoryStream();
        using (var archive = new ZipArchive(output, ZipArchiveMode.Create, leaveOpen: true))
        {
            for (var part = 0; part < bundle.Parts; part++)
                foreach (var file in bundle.Part(part))
                    Add(archive, bundle.Name, file);
            Add(archive, bundle.Name, bundle.Index().Manifest);
        }

        return output.ToArray();
    }

    private static void Add(ZipArchive archive, string directory, BundleFile file)
    {
        var entry = archive.CreateEntry($"{directory}/{file.Path}", CompressionLevel.Fastest);
        entry.LastWriteTime = Time;
        entry.ExternalAttributes = (RegularFile | Convert.ToInt32(file.Executable ? "755" : "644", 8)) << 16;
        using var stream = entry.Open();
        stream.Write(file.Content.Bytes);
    }
}
