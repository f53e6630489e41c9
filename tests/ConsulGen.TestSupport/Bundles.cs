using System.Collections.Concurrent;

namespace ConsulGen.Tests.Support;

internal static class Bundles
{
    extension(Bundle bundle)
    {
        /// <summary>All files including the manifest, in ordinal order of paths.</summary>
        public ImmutableArray<BundleFile> Files
        {
            get
            {
                var files = new ConcurrentBag<BundleFile>();
                bundle.Render(files.Add);
                return [.. files.OrderBy(f => f.Path, StringComparer.Ordinal)];
            }
        }
    }
}
